package io.quorate.gateway.internal.guard;

import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Reads a token from a cookie, with protection against cross-site request forgery (CSRF). Browsers
 * also attach cookies to cross-site requests, including WebSocket handshakes, so the cookie is
 * accepted only if the request comes from a trusted origin.
 *
 * <p>Two different cookies of that name get 401.
 */
final class TokenCookie {
  private TokenCookie() {}

  /**
   * Returns the cookie's value, or null if the request has none.
   *
   * @throws io.grpc.StatusRuntimeException if the cookie must not be used
   */
  static @Nullable String read(Exchange exchange, String name) {
    String token = null;
    for (String each : String.join(";", exchange.request().getAll("cookie")).split(";", -1)) {
      String cookie = each.strip();
      if (cookie.startsWith(name + "=")) {
        String value = cookie.substring(name.length() + 1).replace("\"", "");
        if (token != null && !token.equals(value)) {
          // A sibling domain can add a cookie of the same name, to sign the user in as someone
          // else.
          throw Refusals.invalidToken(
              "the request has several cookies named " + name + "; send only one");
        }
        token = value;
      }
    }
    if (token != null && !hasTrustedSource(exchange)) {
      throw Status.PERMISSION_DENIED
          .withDescription(
              ("cookie %s: sent from another or an unknown origin; it is accepted only"
                      + " from the gateway's own origin, or one that cors allows with credentials")
                  .formatted(name))
          .asRuntimeException();
    }
    return token;
  }

  private static boolean hasTrustedSource(Exchange exchange) {
    Http2Headers request = exchange.request();
    if (exchange.isOriginTrusted()) {
      return true;
    }
    CharSequence site = request.get("sec-fetch-site");
    if (site != null) {
      // "none" stands for the address bar or a bookmark.
      return "same-origin".contentEquals(site) || "none".contentEquals(site);
    }
    // Browsers omit Sec-Fetch-Site over plain HTTP, and some in WebSocket handshakes.
    CharSequence source =
        request.contains("origin") ? request.get("origin") : request.get("referer");
    if (source == null) {
      return (exchange.method().equals("GET") || exchange.method().equals("HEAD"))
          && !request.contains("upgrade");
    }
    String own =
        (exchange.scheme() + "://" + exchange.host())
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^(?:(http:.*):80|(https:.*):443)$", "$1$2");
    return (source + "/").startsWith(own + "/");
  }
}
