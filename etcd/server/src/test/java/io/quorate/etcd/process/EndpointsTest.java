package io.quorate.etcd.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which flags make certificates mandatory. */
@Timeout(300)
class EndpointsTest {
  @TempDir private static Path folder;
  private static Path certificate;

  @BeforeAll
  static void makeCertificate() throws Exception {
    certificate = folder.resolve("own.crt");
    Certificates.make(
        folder, "own", "uri:" + GrpcTls.nameOf("etcd-cluster", Cluster.of(flags()).self()));
  }

  private static Flags flags(String... more) {
    List<String> tls =
        List.of(
            "--listen-client-urls=https://127.0.0.1:2379",
            "--listen-peer-urls=https://127.0.0.1:2380",
            "--initial-advertise-peer-urls=https://127.0.0.1:2380",
            "--cert-file=" + certificate,
            "--key-file=" + folder.resolve("own.key"),
            "--peer-cert-file=" + certificate,
            "--peer-key-file=" + folder.resolve("own.key"),
            "--peer-trusted-ca-file=" + certificate);
    return Flags.read(Stream.concat(tls.stream(), Stream.of(more)).toList(), Map.of());
  }

  private static boolean requiresClientCertificates(String... more) {
    Flags flags = flags(more);
    return Endpoints.tls(flags, Urls.of(flags, Flags.LISTEN_CLIENT_URLS))
        .newEngine(ByteBufAllocator.DEFAULT)
        .getNeedClientAuth();
  }

  private static boolean requiresPeerCertificates(String... more) throws IOException {
    Flags flags = flags(more);
    return Endpoints.transport(flags, Cluster.of(flags)).tls().mutual();
  }

  @Test
  void clients_need_a_certificate_exactly_if_a_ca_is_trusted() {
    String trusted = "--trusted-ca-file=" + certificate;
    assertThat(requiresClientCertificates()).isFalse();
    assertThat(requiresClientCertificates(trusted)).isTrue();
    assertThat(requiresClientCertificates(trusted, "--client-cert-auth")).isTrue();
    assertThat(requiresClientCertificates(trusted, "--client-cert-auth=false")).isTrue();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> requiresClientCertificates("--client-cert-auth"))
        .withMessageStartingWith("--trusted-ca-file:");
  }

  @Test
  void peers_always_need_a_certificate() throws IOException {
    assertThat(requiresPeerCertificates()).isTrue();
    assertThat(requiresPeerCertificates("--peer-client-cert-auth")).isTrue();
    assertThat(requiresPeerCertificates("--peer-client-cert-auth=false")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void a_peer_certificate_may_have_a_byte_order_mark(String charset) throws IOException {
    Path saved = folder.resolve("saved.crt");
    Files.write(saved, ("\uFEFF" + Files.readString(certificate)).getBytes(charset));
    assertThat(requiresPeerCertificates("--peer-cert-file=" + saved)).isTrue();
  }
}
