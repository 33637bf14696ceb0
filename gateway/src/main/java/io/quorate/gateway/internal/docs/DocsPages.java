package io.quorate.gateway.internal.docs;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Serves the description of the routes, and a page to try them. */
public final class DocsPages implements Exchange.Handler {
  private final String path;
  private final RouteTable routes;
  private final Exchange.Handler next;
  private final byte[] page;

  /**
   * Stands before another one.
   *
   * @param path of the page; the description is at {@code PATH/openapi.json}
   */
  public DocsPages(String path, RouteTable routes, Exchange.Handler next) {
    this.path = path;
    this.routes = routes;
    this.next = next;
    try (InputStream in = requireNonNull(DocsPages.class.getResourceAsStream("docs.html"))) {
      page = in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The path of the page.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static String path(String text) {
    if (!text.matches("(/[\\w.-]+)+")) {
      throw new IllegalArgumentException("\"%s\" (expected: a path such as /docs)".formatted(text));
    }
    return text;
  }

  @Override
  public Exchange.Listener handle(Exchange exchange) {
    String asked = String.valueOf(exchange.request().path());
    if (!asked.startsWith(path)
        || !"GET".contentEquals(String.valueOf(exchange.request().method()))) {
      return next.handle(exchange);
    }
    return switch (asked.substring(path.length()).split("\\?", 2)[0]) {
      case "" -> answer(exchange, "text/html; charset=utf-8", page);
      case "/openapi.json" ->
          answer(
              exchange,
              "application/json",
              OpenApi.describe(routes.bindings()).getBytes(StandardCharsets.UTF_8));
      default -> next.handle(exchange);
    };
  }

  private static Exchange.Listener answer(Exchange exchange, String type, byte[] body) {
    exchange.headers(
        new DefaultHttp2Headers()
            .status("200")
            .set("content-type", type)
            .set("content-length", Integer.toString(body.length))
            // The page needs nothing from elsewhere.
            .set(
                "content-security-policy",
                "default-src 'self'; style-src 'unsafe-inline'; script-src 'unsafe-inline'"),
        false);
    exchange.data(Unpooled.wrappedBuffer(body), true);
    return Exchange.Listener.ANSWERED;
  }
}
