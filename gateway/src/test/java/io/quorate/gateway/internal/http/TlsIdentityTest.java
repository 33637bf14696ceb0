package io.quorate.gateway.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.harness.Installed;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.RSAPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats of private keys. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TlsIdentityTest {
  private Path folder;

  @BeforeAll
  void create(@TempDir Path directory) throws Exception {
    folder = directory;
    Certificates.make(folder, "own", "dns:localhost");
  }

  private PrivateKey read(String certificate, String key) {
    return TlsIdentity.read(folder.resolve(certificate), folder.resolve(key)).key();
  }

  private String write(String label, String body) throws IOException {
    String pem = "-----BEGIN %1$s-----\r\n%2$s\r\n-----END %1$s-----\r\n".formatted(label, body);
    Files.writeString(folder.resolve("written.key"), pem);
    return "written.key";
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF", "ISO-8859-1, '# Zürich\n'"})
  void pem_is_read_in_any_encoding(String charset, String before) throws IOException {
    for (String kind : List.of(".crt", ".key")) {
      String pem = Files.readString(folder.resolve("own" + kind));
      Files.write(folder.resolve("saved" + kind), (before + pem).getBytes(charset));
    }
    assertThat(read("saved.crt", "saved.key")).isEqualTo(read("own.crt", "own.key"));
  }

  @Test
  void ec_key_in_sec_1_is_read() throws IOException {
    PrivateKey key = read("own.crt", "own.key");
    // In the JDK's PKCS #8 of a P-256 key, the SEC 1 structure follows 28 bytes of headers.
    byte[] sec1 = Arrays.copyOfRange(key.getEncoded(), 28, key.getEncoded().length);
    String file = write("EC PRIVATE KEY", Base64.getMimeEncoder().encodeToString(sec1));
    assertThat(read("own.crt", file)).isEqualTo(key);
  }

  @ParameterizedTest
  @CsvSource({
    "ENCRYPTED PRIVATE KEY, AAAA, encrypted keys are not supported",
    "RSA PRIVATE KEY, 'Proc-Type: 4,ENCRYPTED', encrypted keys are not supported",
    "EC PRIVATE KEY, AAAA, the private key does not match",
    "EC PRIVATE KEY, '', the private key does not match",
    "EC PRIVATE KEY, A, cannot be read",
    "OPENSSH PRIVATE KEY, AAAA, no private key"
  })
  void unusable_key_is_reported_with_its_file(String label, String body, String message)
      throws IOException {
    String file = write(label, body);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("own.crt", file))
        .withMessageContaining(file + ": " + message);
  }

  @Tag("integration")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "rsa:2048",
        "ec -pkeyopt ec_paramgen_curve:P-256",
        "ec -pkeyopt ec_paramgen_curve:P-384",
        "ec -pkeyopt ec_paramgen_curve:P-521"
      })
  void traditional_key_of_openssl_equals_its_pkcs_8(String kind) throws IOException {
    openssl("req -x509 -nodes -subj /CN=a -out a.crt -keyout a.key -newkey " + kind);
    openssl("pkey -in a.key -traditional -out old.key");
    assertThat(Files.readString(folder.resolve("old.key"))).containsPattern("BEGIN (RSA|EC) PRIV");
    assertThat(secret(read("a.crt", "old.key"))).isEqualTo(secret(read("a.crt", "a.key")));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("own.crt", "old.key"))
        .withMessageContaining("old.key: the private key does not match");

    for (String format : List.of("", " -traditional")) {
      openssl("pkey -in a.key -aes256 -passout pass:secret -out locked.key" + format);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> read("a.crt", "locked.key"))
          .withMessageContaining("locked.key: encrypted keys are not supported");
    }
  }

  private static Object secret(PrivateKey key) {
    return key instanceof ECPrivateKey ec ? ec.getS() : ((RSAPrivateKey) key).getPrivateExponent();
  }

  private void openssl(String arguments) throws IOException {
    var result = Installed.command("openssl", List.of(arguments.split(" "))).in(folder).run();
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
