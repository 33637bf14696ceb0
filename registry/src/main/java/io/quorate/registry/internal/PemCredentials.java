package io.quorate.registry.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import io.quorate.core.internal.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Builds the TLS credentials for etcd from the settings that etcdctl also has. */
public final class PemCredentials {
  private static final String CERTIFICATE = "-----BEGIN CERTIFICATE-----";
  private static final String PKCS_8 = "-----BEGIN PRIVATE KEY-----";

  private PemCredentials() {}

  /**
   * Reads the files.
   *
   * @param prefix what precedes a setting's name in messages, such as {@code --}
   * @param cacert the authorities of the members' certificates; null for the JDK's trust store
   * @throws IllegalArgumentException if a file is unusable, or only one of {@code cert} and {@code
   *     key} is given
   */
  public static ChannelCredentials of(
      String prefix, @Nullable Path cacert, @Nullable Path cert, @Nullable Path key) {
    if ((cert == null) != (key == null)) {
      throw new IllegalArgumentException(
          "%1$scert and %1$skey must be given together".formatted(prefix));
    }
    TlsChannelCredentials.Builder credentials = TlsChannelCredentials.newBuilder();
    try {
      if (cert != null && key != null) {
        credentials.keyManager(
            read(prefix + "cert", cert, CERTIFICATE, "a certificate in PEM"),
            read(
                prefix + "key",
                key,
                PKCS_8,
                "an unencrypted PKCS #8 key in PEM; openssl pkey -in FILE converts others"));
      }
      if (cacert != null) {
        credentials.trustManager(
            read(prefix + "cacert", cacert, CERTIFICATE, "certificates in PEM"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e); // The streams are in memory.
    }
    return credentials.build();
  }

  private static InputStream read(String name, Path file, String marker, String expected) {
    String text;
    try {
      text = Pem.read(file);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "%s: %s cannot be read (expected: %s)".formatted(name, file, expected), e);
    }
    if (!text.contains(marker)) {
      throw new IllegalArgumentException("%s: %s (expected: %s)".formatted(name, file, expected));
    }
    return new ByteArrayInputStream(text.getBytes(US_ASCII));
  }
}
