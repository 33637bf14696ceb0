package io.quorate.core.tx.remote.http;

import com.sun.net.httpserver.HttpExchange;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Parses request paths. They are not split into segments, because an ID may contain slashes. */
final class RequestPath {
  private RequestPath() {}

  /** Returns the raw path after the context's path, without a leading slash. */
  static String below(HttpExchange exchange) {
    String path = exchange.getRequestURI().getRawPath();
    String context = exchange.getHttpContext().getPath();
    String below = path.substring(context.length());
    if (context.endsWith("/")) {
      return below;
    }
    // The server matches by prefix, so the context "/tx" also receives "/txt".
    return below.startsWith("/") ? below.substring(1) : "";
  }

  /** Decodes a path, in which a plus sign is not a space. */
  static String decoded(String raw) {
    return URLDecoder.decode(raw.replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}
