package io.quorate.core.tx.remote.http;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.console.ConsoleRequest;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Protects the console and the operator API from other sites in an operator's browser. */
record ConsoleGuard(Set<String> hosts) {
  /** Sent with every response. Trusted Types make the browser reject any string used as markup. */
  static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "X-Frame-Options",
          "DENY",
          "X-Content-Type-Options",
          "nosniff",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "Referrer-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  /** Hosts that a browser does not look up in the DNS, so that no site can rebind them. */
  private static final Pattern LITERAL =
      Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

  /** Validates a host name that the application allows, and returns it in lower case. */
  static String hostName(String host) {
    if (!requireNonNull(host, "host").matches("[A-Za-z0-9._-]{1,253}")) {
      throw new IllegalArgumentException(
          "host: \"%s\" (expected: a host name without scheme or port)".formatted(host));
    }
    return host.toLowerCase(Locale.ROOT);
  }

  void requireKnownHost(String hostHeader) {
    String name = hostHeader.toLowerCase(Locale.ROOT).replaceFirst(":\\d+$", "");
    if (!LITERAL.matcher(name).matches() && !hosts.contains(name)) {
      throw new AdminException(
          403,
          "Host: "
              + name
              + " (expected: localhost, an IP address, or a name that is allowed by"
              + " TxHttp.operator(), allowHost() or quorate.console.allowed-hosts)");
    }
  }

  /** Rejects cross-origin requests, even if the application's CORS configuration allows them. */
  void requireSameOrigin(ConsoleRequest request) {
    Optional<String> site = request.headers().apply("Sec-Fetch-Site");
    Optional<String> origin = request.headers().apply("Origin");
    // Browsers send Sec-Fetch-Site only over HTTPS and to loopback.
    boolean isSame =
        site.isPresent()
            ? Set.of("same-origin", "none").contains(site.get())
            : origin.isEmpty()
                || origin.get().replaceFirst("^https?://", "").equals(authority(request));
    if (!isSame) {
      throw new AdminException(
          403, "Origin: " + origin.orElse("another site") + " (expected: the console's own)");
    }
  }

  private static String authority(ConsoleRequest request) {
    return request.headers().apply("Host").orElse("").toLowerCase(Locale.ROOT);
  }
}
