package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.grpc.ManagedChannel;
import io.quorate.etcd.EtcdNode;
import io.quorate.harness.Command;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
class EtcdAddressTest {
  /** A channel does not resolve or connect before its first call. */
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:2379, 127.0.0.1:2379",
    "https://localhost:2379/, localhost:2379",
    "http://[::1]:2379, [::1]:2379",
    "http://etcd_1:2379, etcd_1:2379",
    "https://shop_etcd_1.shop_default:2379/, shop_etcd_1.shop_default:2379"
  })
  void a_url_gives_a_channel_to_its_host_and_port(String url, String authority) {
    ManagedChannel channel = EtcdAddress.of(url).connect().getFirst();
    channel.shutdownNow();
    assertThat(channel.authority()).isEqualTo(authority);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "etcd_1:2379",
        "http://etcd_1",
        "http://etcd",
        "ftp://etcd_1:2379",
        "http://etcd_1:x",
        "http://etcd_1:65536",
        "http://etcd:65536",
        "http://a_1:2379,b_1:2379",
        "http://:2379"
      })
  void a_malformed_url_is_rejected(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> EtcdAddress.of(url))
        .withMessage("url: '%s' (expected: one like http://10.0.0.1:2379)", url);
  }

  /**
   * Runs in a JVM of its own, because the hosts file is read when the JVM first resolves a name.
   */
  static final class Registers {
    public static void main(String[] urls) {
      // The default timeout of 3 s is too short for the first call of a JVM on a busy machine.
      RegistryConfig patient = RegistryConfig.defaults().timeout(Duration.ofMinutes(1));
      try (Registry registry = Registry.connect(EtcdAddress.of(urls), patient)) {
        registry.register(Instance.of("orders", "10.0.0.1")).published().join();
        System.out.println("services: " + registry.services().join());
      }
    }
  }

  @Test
  @Tag("integration")
  void a_host_with_an_underscore_is_resolved(@TempDir Path directory) throws Exception {
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 etcd_1\n");
    try (EtcdNode etcd = EtcdNode.temporary()) {
      int port = URI.create(etcd.endpoint().toString()).getPort();
      String printed =
          Command.java(Registers.class, "-Djdk.net.hosts.file=" + hosts)
              .with("http://unknown_1:" + port, "http://etcd_1:" + port)
              .runSuccessfully();
      assertThat(printed).contains("services: [orders]");
    }
  }

  @Test
  void a_detected_ipv6_address_has_no_zone() throws Exception {
    byte[] global = InetAddress.getByName("2001:db8::7").getAddress();
    String host = HostAddress.withoutZone(Inet6Address.getByAddress(null, global, 2));
    assertThat(Instance.of("orders", host).host()).isEqualTo("2001:db8:0:0:0:0:0:7");
  }
}
