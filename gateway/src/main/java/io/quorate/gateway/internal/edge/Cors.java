package io.quorate.gateway.internal.edge;

import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_MAX_AGE;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS;
import static io.netty.handler.codec.http.HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD;
import static io.netty.handler.codec.http.HttpHeaderNames.ORIGIN;
import static io.netty.handler.codec.http.HttpHeaderNames.SET_COOKIE;
import static io.netty.handler.codec.http.HttpHeaderNames.VARY;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.quorate.gateway.internal.http.Exchange;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Implements the <a href="https://fetch.spec.whatwg.org/#http-cors-protocol">CORS protocol</a> for
 * all routes: answers preflight requests, and replaces the CORS headers of every response, so that
 * an upstream cannot allow more than the gateway does.
 *
 * <p>If the origins are a plain list without {@code *}, the upstream's {@code
 * Access-Control-Allow-Credentials} is kept for allowed origins. A preflight is then forwarded to
 * an HTTP route on which OPTIONS is public, with a rate-limit bucket of its own, and only that
 * header is taken from its response. The CORS headers that {@code headers.response.set} adds are
 * treated like an upstream's.
 *
 * <p>With credentials, {@code Access-Control-Expose-Headers} lists the response headers by name.
 * Every response has {@code Vary: Origin}.
 */
public final class Cors implements Exchange.Handler {
  /** Matches every origin. */
  public static final String ANY = "*";

  private static final String DAY_SECONDS = "86400";

  /** The headers that gRPC-Web clients read. */
  private static final String GRPC_WEB = "grpc-status,grpc-message,grpc-status-details-bin";

  private static final List<AsciiString> RESPONSE_HEADERS =
      List.of(
          ACCESS_CONTROL_ALLOW_ORIGIN,
          ACCESS_CONTROL_ALLOW_CREDENTIALS,
          ACCESS_CONTROL_ALLOW_METHODS,
          ACCESS_CONTROL_ALLOW_HEADERS,
          ACCESS_CONTROL_EXPOSE_HEADERS,
          ACCESS_CONTROL_MAX_AGE);

  /**
   * The CORS policy.
   *
   * @param origins results of {@link Cors#origin}; CORS is off if there are none
   * @param credentials whether pages may send cookies; never together with {@link Cors#ANY}
   */
  public record Config(Set<String> origins, Credentials credentials) {
    /** The gateway neither adds nor removes CORS headers. */
    public static final Config OFF = new Config(Set.of(), Credentials.OF_UPSTREAM);

    /** Denies credentials if every origin is allowed. */
    public Config {
      credentials = origins.contains(ANY) ? Credentials.DENIED : credentials;
    }

    private boolean allowsCredentials() {
      return credentials == Credentials.ALLOWED;
    }
  }

  /** Who decides on {@code Access-Control-Allow-Credentials} for an allowed origin. */
  public enum Credentials {
    ALLOWED,
    DENIED,
    /** The header of the upstream or of the route's header rules is kept. */
    OF_UPSTREAM
  }

  private final Config config;
  private final List<Pattern> subdomains;
  private final Exchange.Handler next;

  private final Function<Exchange, Exchange.@Nullable Listener> upstream;

  /**
   * Wraps the next handler.
   *
   * @param upstream forwards a preflight request, or returns null if no upstream can answer it
   */
  public Cors(
      Config config,
      Exchange.Handler next,
      Function<Exchange, Exchange.@Nullable Listener> upstream) {
    this.upstream = upstream;
    this.config = config;
    this.subdomains =
        config.origins.stream()
            .filter(origin -> origin.contains("*."))
            .map(origin -> Pattern.quote(origin).replace("*", "\\E[a-z0-9_-][a-z0-9_.-]{0,252}\\Q"))
            .map(Pattern::compile)
            .toList();
    this.next = next;
  }

  /**
   * Normalizes an origin or a subdomain pattern to the form that browsers send: lower case, and
   * without the default port.
   *
   * @throws IllegalArgumentException if the text is neither of them, nor {@link #ANY}
   */
  public static String origin(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (!lower.matches("\\*|[a-z][a-z0-9+.-]*://([\\w.:\\[\\]-]+|\\*\\.\\w[\\w.-]*(:\\d{1,5})?)")) {
      throw new IllegalArgumentException(
          ("\"%s\" (expected: an origin without a path, such as https://shop.example or"
                  + " https://*.shop.example, or *)")
              .formatted(text));
    }
    return lower.replaceFirst("^(?:(http://.*):80|(https://.*):443)$", "$1$2");
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    Http2Headers request = exchange.request();
    CharSequence sent = request.get(ORIGIN);
    CharSequence origin = sent != null && isAllowed(sent.toString()) ? sent : null;
    CharSequence method = origin == null ? null : request.get(ACCESS_CONTROL_REQUEST_METHOD);
    if (method != null && exchange.method().equals("OPTIONS") && exchange.isValid()) {
      return preflight(exchange, origin, method);
    }
    if (origin != null && config.allowsCredentials()) {
      exchange.trustOrigin();
    }
    Config settings = config; // A stream that captured this handler would keep all routes alive.
    ResponseFilter.editHeaders(exchange, headers -> apply(settings, headers, origin));
    return next.handle(exchange);
  }

  /**
   * Answers a preflight request. If the upstream decides on credentials, it gets the request first:
   * allowing them in its place would let pages send cookies to a service that never expected them.
   */
  private Exchange.Listener preflight(
      Exchange exchange, @Nullable CharSequence origin, CharSequence method) {
    List<CharSequence> names = exchange.request().getAll(ACCESS_CONTROL_REQUEST_HEADERS);
    ResponseFilter.editHeaders(
        exchange,
        response -> {
          String status = response.status().toString();
          List<CharSequence> credentials = response.getAll(ACCESS_CONTROL_ALLOW_CREDENTIALS);
          apply(
              config,
              response.clear().status("204").add(ACCESS_CONTROL_ALLOW_CREDENTIALS, credentials),
              origin);
          response
              .set(ACCESS_CONTROL_ALLOW_METHODS, method)
              .add(ACCESS_CONTROL_ALLOW_HEADERS, names);
          // The result of an outage must not be cached.
          if (!status.matches("429|50[0234]")) {
            response.set(ACCESS_CONTROL_MAX_AGE, DAY_SECONDS);
          }
        });
    Exchange.Listener asked =
        config.credentials == Credentials.OF_UPSTREAM ? upstream.apply(exchange) : null;
    if (asked != null) {
      return asked;
    }
    exchange.headers(new DefaultHttp2Headers().status("204"), true);
    return Exchange.Listener.ANSWERED;
  }

  private boolean isAllowed(String origin) {
    return config.origins.contains(ANY)
        || config.origins.contains(origin)
        || subdomains.stream().anyMatch(pattern -> pattern.matcher(origin).matches());
  }

  private static Http2Headers apply(
      Config config, Http2Headers headers, @Nullable CharSequence origin) {
    boolean allowsCredentials =
        config.allowsCredentials()
            || (config.credentials == Credentials.OF_UPSTREAM
                && headers.contains(ACCESS_CONTROL_ALLOW_CREDENTIALS, "true", false));
    RESPONSE_HEADERS.forEach(headers::remove);
    if (origin != null) {
      headers.set(ACCESS_CONTROL_EXPOSE_HEADERS, exposed(headers, allowsCredentials));
      headers.set(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
      if (allowsCredentials) {
        headers.set(ACCESS_CONTROL_ALLOW_CREDENTIALS, "true");
      }
    }
    // On every response; otherwise a cache could serve one without CORS headers to an allowed page.
    return headers.contains(VARY, ORIGIN, true) ? headers : headers.add(VARY, ORIGIN);
  }

  /** For a request with credentials, browsers take {@code *} as a literal header name. */
  private static String exposed(Http2Headers headers, boolean allowsCredentials) {
    if (!allowsCredentials) {
      return GRPC_WEB + ",*";
    }
    StringBuilder names = new StringBuilder(GRPC_WEB);
    for (CharSequence name : headers.names()) {
      if (name.charAt(0) != ':' && !SET_COOKIE.contentEquals(name)) {
        names.append(',').append(name);
      }
    }
    return names.toString();
  }
}
