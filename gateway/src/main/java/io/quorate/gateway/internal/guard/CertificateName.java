package io.quorate.gateway.internal.guard;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;

/** The caller's name in a client certificate. */
final class CertificateName {
  /** Subject alternative names (RFC 5280 §4.2.1.6) by preference: URI, DNS name, email address. */
  private static final List<Integer> KINDS = List.of(6, 2, 1);

  private CertificateName() {}

  /** Returns the preferred subject alternative name, or the subject if there is none. */
  static String of(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      names = null;
    }
    if (names != null) {
      for (int kind : KINDS) {
        for (List<?> name : names) {
          if (name.getFirst().equals(kind)) {
            return name.getLast().toString();
          }
        }
      }
    }
    return certificate.getSubjectX500Principal().getName();
  }
}
