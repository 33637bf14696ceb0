package io.quorate.raft.internal.grpc;

import java.net.Socket;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager that verifies the node name in a server's certificate instead of the host name;
 * see {@link io.quorate.raft.transport.grpc.GrpcTls}.
 */
final class NodeTrust extends X509ExtendedTrustManager {
  private static final int TYPE_URI = 6;

  private final X509TrustManager authorities;
  private final String name;

  /**
   * Creates a trust manager for connections to the named node.
   *
   * @param authorities verifies that a trusted authority has issued the certificate
   * @param name the required subject alternative name; matched as a prefix if it ends with a slash
   */
  NodeTrust(X509TrustManager authorities, String name) {
    this.authorities = authorities;
    this.name = name;
  }

  /** Whether a certificate has the name as a subject alternative name. */
  static boolean names(Certificate certificate, String name) {
    return names(certificate).stream()
        .anyMatch(name.endsWith("/") ? each -> each.startsWith(name) : name::equals);
  }

  /** Returns the certificate's subject alternative names of type URI. */
  static List<String> names(Certificate certificate) {
    try {
      Collection<List<?>> names =
          certificate instanceof X509Certificate x509 ? x509.getSubjectAlternativeNames() : null;
      return names == null
          ? List.of()
          : names.stream()
              .filter(entry -> entry.get(0).equals(TYPE_URI))
              .map(entry -> String.valueOf(entry.get(1)))
              .toList();
    } catch (CertificateParsingException unreadable) {
      return List.of(); // An unreadable certificate has no valid name.
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    authorities.checkServerTrusted(chain, authType);
    if (!names(chain[0], name)) {
      throw new CertificateException(
          "the certificate of %s lacks the subject alternative name %s"
              .formatted(chain[0].getSubjectX500Principal(), name));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException(
        "this trust manager verifies only server certificates, not client certificates");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }
}
