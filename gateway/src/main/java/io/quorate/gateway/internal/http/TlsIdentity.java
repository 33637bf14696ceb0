package io.quorate.gateway.internal.http;

import io.quorate.core.tls.KeyPairs;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A certificate with its issuers, and the key that belongs to it. */
public record TlsIdentity(List<X509Certificate> chain, PrivateKey key) {
  private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]*)");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

  /**
   * Reads PEM files.
   *
   * @throws IllegalArgumentException if one cannot be used, or only one of them has been renewed
   */
  public static TlsIdentity read(Path certificates, Path key) {
    List<X509Certificate> chain = certificates(certificates);
    try {
      PublicKey certified = chain.getFirst().getPublicKey();
      Matcher pem = KEY.matcher(Files.readString(key, StandardCharsets.ISO_8859_1));
      if (!pem.find()) {
        throw new IllegalArgumentException(
            key + ": no key in PKCS #8 (expected: what openssl pkcs8 -topk8 -nocrypt writes)");
      }
      PrivateKey secret =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(
                  new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1))));
      KeyPairs.requirePair(secret, certified);
      return new TlsIdentity(chain, secret);
    } catch (IOException e) {
      throw new IllegalArgumentException(key + ": cannot be read (expected: a PEM file)", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          key + ": another key (expected: that of " + certificates + ")", e);
    }
  }

  /**
   * Reads the certificates of a PEM file.
   *
   * @throws IllegalArgumentException if it has none
   */
  public static List<X509Certificate> certificates(Path file) {
    try {
      // The factory rejects a file that also contains the key.
      String pem =
          CERTIFICATE
              .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
              .results()
              .map(block -> block.group() + "\n")
              .collect(Collectors.joining());
      List<X509Certificate> all =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(
                  new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1)))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (all.isEmpty()) {
        throw new IllegalArgumentException(file + ": no certificate (expected: a PEM file)");
      }
      return all;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(file + ": cannot be read (expected: a PEM file)", e);
    }
  }

  /** Without the key. */
  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().getName();
  }
}
