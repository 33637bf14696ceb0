package io.quorate.registry;

import static io.quorate.registry.JetcdAddressTest.LONG_TIMEOUTS;
import static io.quorate.registry.JetcdAddressTest.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.options.GetOption;
import io.quorate.testkit.tls.Certificates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One builder for jetcd and for the registry, on an etcd with TLS and users. */
@Timeout(300)
@Tag("integration")
class InstalledJetcdTest {
  /** The user {@code shop} may touch only the keys under {@code /shop/}. */
  private static void createUsers(ClientBuilder builder) {
    try (Client client = builder.build()) {
      Auth auth = client.getAuthClient();
      for (String name : List.of("root", "shop")) {
        auth.userAdd(bytes(name), bytes("sécret")).join();
        auth.roleAdd(bytes(name)).join();
        auth.userGrantRole(bytes(name), bytes(name)).join();
      }
      auth.roleGrantPermission(
              bytes("shop"), bytes("/shop/"), bytes("/shop0"), Permission.Type.READWRITE)
          .join();
      auth.authEnable().join();
    }
  }

  @Test
  void the_registry_works_with_the_tls_user_and_namespace_of_jetcd(@TempDir Path directory)
      throws Exception {
    // The certificate does not name the address, so the handshake needs the authority.
    Certificates.make(directory, "etcd", "dns:etcd.example");
    Path certificate = directory.resolve("etcd.crt");
    List<String> flags =
        List.of("--cert-file=" + certificate, "--key-file=" + directory.resolve("etcd.key"));
    try (InstalledEtcd etcd = new InstalledEtcd(directory, "https", flags)) {
      ClientBuilder builder =
          Client.builder()
              .endpoints(etcd.url())
              .authority("etcd.example")
              .sslContext(tls -> tls.trustManager(certificate.toFile()));
      createUsers(builder.copy());
      builder.user(bytes("shop")).password(bytes("sécret")).namespace(bytes("/shop/"));

      try (Registry registry = Registry.connect(JetcdAddress.of(builder), LONG_TIMEOUTS);
          Client client = builder.build()) {
        ServiceView orders = registry.view("orders");
        orders.first().join();
        Registration registration = registry.register(Instance.of("orders", "10.0.0.1"));
        orders.when(now -> now.serving().size() == 1).join();
        assertThat(registry.services().join()).containsExactly("orders");
        GetOption prefix = GetOption.builder().isPrefix(true).build();
        assertThat(client.getKVClient().get(bytes("quorate/"), prefix).join().getKvs())
            .map(each -> each.getKey().toString(UTF_8))
            .containsExactly("quorate/v1/services/orders/10.0.0.1");

        registration.close();
        orders.when(now -> now.instances().isEmpty()).join();
      }
    }
  }
}
