package io.quorate.gateway.internal.edge;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets pages of other origins call the gateway, as the <a
 * href="https://fetch.spec.whatwg.org/#http-cors-protocol">Fetch standard</a> has it: browsers ask
 * before they send what a form could not.
 */
public final class Cors implements Exchange.Handler {
  /** Stands for all origins. */
  public static final String ANY = "*";

  private static final String DAY_SECONDS = "86400";

  /** What scripts of gRPC-Web read by name, and all others. */
  private static final String READABLE = "grpc-status,grpc-message,grpc-status-details-bin,*";

  private final Set<String> origins;
  private final Exchange.Handler next;

  /**
   * Stands before another one.
   *
   * @param origins that may call, such as {@code https://shop.example}, or {@link #ANY}
   */
  public Cors(Set<String> origins, Exchange.Handler next) {
    this.origins = Set.copyOf(origins);
    this.next = next;
  }

  /**
   * An origin as browsers send it.
   *
   * @throws IllegalArgumentException if no browser would
   */
  public static String origin(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    if (!lower.matches("\\*|[a-z][a-z0-9+.-]*://[\\w.:\\[\\]-]+")) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: an origin without a path, such as https://shop.example, or *)"
              .formatted(text));
    }
    return lower;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    CharSequence sent = exchange.request().get("origin");
    CharSequence origin =
        sent != null && (origins.contains(ANY) || origins.contains(sent.toString())) ? sent : null;
    CharSequence method = exchange.request().get("access-control-request-method");
    if (origin != null
        && method != null
        && "OPTIONS".contentEquals(String.valueOf(exchange.request().method()))) {
      Http2Headers answer = allowed(new DefaultHttp2Headers().status("204"), origin);
      answer.set("access-control-allow-methods", method);
      CharSequence headers = exchange.request().get("access-control-request-headers");
      if (headers != null) {
        answer.set("access-control-allow-headers", headers);
      }
      answer.set("access-control-max-age", DAY_SECONDS);
      exchange.headers(answer, true);
      return Exchange.Listener.ANSWERED;
    }
    return next.handle(
        new ForwardingExchange(exchange) {
          @Override
          public void headers(Http2Headers headers, boolean isEnd) {
            super.headers(allowed(headers, origin), isEnd);
          }
        });
  }

  private static Http2Headers allowed(Http2Headers headers, @Nullable CharSequence origin) {
    if (origin != null) {
      headers
          .set("access-control-allow-origin", origin)
          .set("access-control-expose-headers", READABLE);
    }
    // On all responses: else a cache serves one without these headers to a page that may call.
    return headers.add("vary", "origin");
  }
}
