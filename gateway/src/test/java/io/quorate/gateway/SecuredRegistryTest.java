package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.TlsChannelCredentials;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import io.quorate.testkit.tls.Certificates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A gateway that finds its service in an installed etcd with TLS and authentication. */
@Timeout(300)
@Tag("integration")
class SecuredRegistryTest {
  @Test
  void the_registry_has_tls_a_user_and_a_namespace(@TempDir Path files) throws Exception {
    Certificates.make(files, "etcd", "ip:127.0.0.1");
    Path certificate = files.resolve("etcd.crt");
    int port = Ports.reserve();
    String url = "https://127.0.0.1:" + port;
    EtcdAddress address =
        EtcdAddress.of(url)
            .credentials(
                TlsChannelCredentials.newBuilder().trustManager(certificate.toFile()).build())
            .user("root", "secret");
    ChildProcess etcd =
        Installed.etcd(files.resolve("data"), url, Ports.reserve())
            .with("--cert-file=" + certificate, "--key-file=" + files.resolve("etcd.key"))
            .logTo(files.resolve("etcd.log"))
            .start();
    try (etcd;
        ScriptedShop shop = new ScriptedShop(files)) {
      await().until(() -> Shop.isListening(port));
      List<String> flags =
          List.of(
              "--endpoints=" + url,
              "--cacert=" + certificate,
              "--command-timeout=200s",
              "--dial-timeout=200s");
      assertThat(Installed.command("etcdctl", flags, "user", "add", "root:secret").run().output())
          .contains("created");
      assertThat(Installed.command("etcdctl", flags, "auth", "enable").run().output())
          .contains("Authentication Enabled");
      try (Registry registry =
          Registry.connect(address, RegistryConfig.defaults().namespace("prod"))) {
        registry
            .register(Instance.of("shop", "127.0.0.1").port(Instance.GRPC, shop.port()))
            .published()
            .join();
        shop.serve(
            "etcd: {members: '%s', tls: {trust: etcd.crt}, user: root, password: secret, namespace: prod}"
                .formatted(url),
            "to: registry:///shop");
        assertThat(shop.served(shop.request("/v1/items/tea")).statusCode()).isEqualTo(200);
      }
    }
  }
}
