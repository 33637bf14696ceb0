package io.quorate.gateway.internal.proxy;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps the {@code Location} of a response back to the client's view of a route that replaces its
 * prefix.
 */
record Redirects(Exchange exchange, HttpRoute route, Endpoint endpoint) {
  private static final Pattern ORIGIN =
      Pattern.compile(
          "(?i)(?:(?<scheme>https?):)?//(?<authority>(?<host>[\\w.-]+|\\[[\\da-f:.]+])(?::(?<port>\\d{1,5}))?)(?=[/?#]|$)");

  void rewrite(Http2Headers response) {
    CharSequence location = response.get(HttpHeaderNames.LOCATION);
    if (location != null) {
      response.set(HttpHeaderNames.LOCATION, rewrite(location.toString()));
    }
  }

  private String rewrite(String location) {
    Matcher origin = ORIGIN.matcher(location);
    if (!origin.lookingAt()) {
      return location.startsWith("/") && !location.startsWith("//")
          ? local(mapped(location))
          : location;
    }
    CharSequence host = exchange.host();
    boolean isPublic =
        host != null
            && (origin.group("authority").equalsIgnoreCase(host.toString())
                || origin.group("authority").equalsIgnoreCase(host + ":" + exchange.port()));
    if (!isPublic && !isUpstream(origin)) {
      return location;
    }
    String rest = location.substring(origin.end());
    String path = mapped(rest.startsWith("/") ? rest : "/" + rest);
    // A redirect from HTTP to HTTPS must not become a loop.
    boolean isUpgrade = isPublic && "https".equalsIgnoreCase(origin.group("scheme"));
    return host == null
        ? local(path)
        : (isUpgrade ? "https" : exchange.scheme()) + "://" + host + path;
  }

  /**
   * Servers name themselves by their address or by the {@code Host} header, often with their own
   * port.
   */
  private boolean isUpstream(Matcher origin) {
    String sent =
        route
            .requestHeaders()
            .set()
            .getOrDefault(HttpHeaderNames.HOST, Objects.toString(exchange.host(), route.name()));
    String host = origin.group("host");
    int port =
        origin.group("port") != null
            ? Integer.parseInt(origin.group("port"))
            : "https".equalsIgnoreCase(origin.group("scheme")) ? 443 : 80;
    return origin.group("authority").equalsIgnoreCase(sent)
        || (port == endpoint.address().getPort()
            && (endpoint.isNamed(host) || host.equalsIgnoreCase(sent.replaceFirst(":\\d*$", ""))));
  }

  /** Restores the route's prefix; a path outside the replacement stays as it is. */
  private String mapped(String target) {
    String inner = route.replacement().orElseThrow().literal();
    if (!target.startsWith(inner)
        || (target.length() > inner.length()
            && "/?#;".indexOf(target.charAt(inner.length())) < 0)) {
      return target;
    }
    String mapped = route.path().literal() + target.substring(inner.length());
    return mapped.startsWith("/") ? mapped : "/" + mapped;
  }

  /** Browsers would read what follows two slashes as a host, and they skip tabs. */
  private static String local(String path) {
    return path.length() > 1 && "/\\\t".indexOf(path.charAt(1)) >= 0 ? "/." + path : path;
  }
}
