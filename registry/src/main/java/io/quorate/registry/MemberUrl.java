package io.quorate.registry;

import io.quorate.core.internal.Passwords;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The client URL of an etcd member.
 *
 * <p>{@link URI} finds no host in {@code http://etcd_1:2379}, although RFC 3986 allows the
 * underscore and Docker Compose generates such names, so host and port are kept separately.
 *
 * @param host a name or an address; an IPv6 address has brackets
 */
record MemberUrl(URI uri, String host, int port) {
  private static final Pattern AUTHORITY = Pattern.compile("(\\w[\\w.-]*):(\\d{1,5})");
  private static final int PORT_MAX = 65_535;

  /**
   * Parses a URL.
   *
   * @throws IllegalArgumentException unless it has the scheme http or https, a host and a port
   */
  static MemberUrl parse(String url) {
    try {
      URI uri = new URI(url);
      MemberUrl member = of(uri);
      boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      if (isHttp && member.port >= 0 && member.port <= PORT_MAX) {
        return member;
      }
    } catch (URISyntaxException malformed) {
      // Rejected below.
    }
    throw new IllegalArgumentException(
        "url: '%s' (expected: one like http://10.0.0.1:2379)".formatted(Passwords.maskUrl(url)));
  }

  /** Finds the host and the port of a URI; the port is -1 if either is missing. */
  static MemberUrl of(URI uri) {
    if (uri.getHost() != null) {
      return new MemberUrl(uri, uri.getHost(), uri.getPort());
    }
    Matcher named = AUTHORITY.matcher(String.valueOf(uri.getRawAuthority()));
    return named.matches() && named.group(1).contains("_")
        ? new MemberUrl(uri, named.group(1), Integer.parseInt(named.group(2)))
        : new MemberUrl(uri, "", -1);
  }

  boolean isTls() {
    return uri.getScheme().equals("https");
  }

  /** Returns the target for a gRPC channel, in which brackets and zones are percent-encoded. */
  String target() {
    if (uri.getHost() == null) {
      return MemberResolver.target(this);
    }
    return "dns:///"
        + host.replace("%", "%25").replace("[", "%5B").replace("]", "%5D")
        + ":"
        + port;
  }
}
