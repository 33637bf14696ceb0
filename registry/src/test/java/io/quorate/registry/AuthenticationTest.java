package io.quorate.registry;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.TlsChannelCredentials;
import io.quorate.etcd.api.AuthGrpc;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.testkit.tls.Certificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests against an installed etcd that requires a password or a client certificate. */
@Timeout(300)
@Tag("integration")
class AuthenticationTest {
  @Test
  void all_calls_share_one_authentication(@TempDir Path directory) throws Exception {
    Faults connection = new Faults();
    try (InstalledEtcd etcd = new InstalledEtcd(directory)) {
      etcd.control("user", "add", "root:secret");
      etcd.control("auth", "enable");
      Channel channel = ClientInterceptors.intercept(etcd.channel(), connection);
      // A call that timed out would be retried, and could authenticate a second time.
      RegistryConfig config = RegistryConfig.defaults().timeout(Duration.ofMinutes(1));
      try (Registry registry =
          Registry.connect(EtcdAddress.of(channel).user("root", "secret"), config)) {
        registry.register(Instance.of("orders", "10.0.0.1")).published().join();
        assertThat(connection.count(AuthGrpc.getAuthenticateMethod())).isEqualTo(1);

        // Wait for the registration's watch, which could otherwise start while authentication is
        // disabled and cause an extra login.
        await().until(() -> connection.count(WatchGrpc.getWatchMethod()) > 0);

        // Disabling authentication invalidates all tokens.
        etcd.control("--user=root:secret", "auth", "disable");
        etcd.control("auth", "enable");
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
          calls.add(registry.services());
        }
        CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).join();
        assertThat(connection.count(AuthGrpc.getAuthenticateMethod())).isEqualTo(2);
      }
    }
  }

  /** The shared watch stream still has the token with which it was opened. */
  @Test
  void a_new_view_receives_changes_after_the_token_is_invalidated(@TempDir Path directory)
      throws Exception {
    try (InstalledEtcd etcd = new InstalledEtcd(directory)) {
      etcd.control("user", "add", "root:secret");
      etcd.control("auth", "enable");
      EtcdAddress address = EtcdAddress.of(etcd.channel()).user("root", "secret");
      try (Registry clients = Registry.connect(address);
          Registry servers = Registry.connect(address)) {
        clients.view("orders").when(now -> now.freshness() instanceof Freshness.Live).join();
        etcd.control("--user=root:secret", "auth", "disable");
        assertThat(clients.services().join()).isEmpty();
        etcd.control("auth", "enable");

        ServiceView payments = clients.view("payments");
        payments.first().join();
        servers.register(Instance.of("payments", "10.0.0.1")).published().join();
        assertThat(payments.when(now -> !now.serving().isEmpty()))
            .succeedsWithin(Duration.ofSeconds(60));
      }
    }
  }

  /** Heartbeats need no more permissions than the view, and outlast the stream's token. */
  @Test
  void an_idle_view_of_a_restricted_user_keeps_its_stream(@TempDir Path directory)
      throws Exception {
    try (InstalledEtcd etcd = new InstalledEtcd(directory)) {
      etcd.control("user", "add", "root:secret");
      etcd.control("user", "add", "reader:secret");
      etcd.control("role", "add", "orders");
      etcd.control(
          "role", "grant-permission", "orders", "read", "quorate/v1/services/orders/", "--prefix");
      etcd.control("user", "grant-role", "reader", "orders");
      etcd.control("auth", "enable");
      Faults connection = new Faults();
      CurrentEtcd rule = new CurrentEtcd();
      Channel channel = ClientInterceptors.intercept(etcd.channel(), rule, connection);
      RegistryConfig config =
          RegistryConfig.defaults()
              .timeout(Duration.ofMinutes(1))
              .watchTimeout(Duration.ofSeconds(9));
      try (Registry registry =
          Registry.connect(EtcdAddress.of(channel).user("reader", "secret"), config)) {
        ServiceView orders = registry.view("orders");
        assertThat(rule.rejections.take()).contains("range is empty");

        etcd.control("--user=root:secret", "auth", "disable");
        etcd.control("put", "other", "value");
        etcd.control("auth", "enable");
        while (rule.rejections.take().contains("range is empty")) {
          assertThat(orders.failure()).isEmpty();
        }
        rule.progress.acquire();
        assertThat(connection.count(WatchGrpc.getWatchMethod())).isEqualTo(1);

        CompletableFuture<String> denied = new CompletableFuture<>();
        registry.view("payments").onFailure(denied::complete);
        assertThat(denied.join()).contains("permission denied");
      }
    }
  }

  @Test
  void the_registry_connects_with_mutual_tls(@TempDir Path directory) throws Exception {
    Certificates.make(directory, "etcd", "ip:127.0.0.1");
    Certificates.make(directory, "client", "dns:client");
    List<String> flags =
        List.of(
            "--cert-file=" + directory.resolve("etcd.crt"),
            "--key-file=" + directory.resolve("etcd.key"),
            "--client-cert-auth",
            "--trusted-ca-file=" + Certificates.trust(directory, "client"));
    ChannelCredentials credentials =
        TlsChannelCredentials.newBuilder()
            .trustManager(directory.resolve("etcd.crt").toFile())
            .keyManager(
                directory.resolve("client.crt").toFile(), directory.resolve("client.key").toFile())
            .build();
    try (InstalledEtcd etcd = new InstalledEtcd(directory, "https", flags);
        Registry registry = Registry.connect(EtcdAddress.of(etcd.url()).credentials(credentials))) {
      assertThat(registry.register(Instance.of("orders", "10.0.0.1")).published().join())
          .isPositive();
    }
  }
}
