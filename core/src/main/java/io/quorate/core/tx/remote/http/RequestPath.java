package io.quorate.core.tx.remote.http;

import com.sun.net.httpserver.HttpExchange;
import java.io.ByteArrayOutputStream;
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

  /**
   * Decodes percent-encoding. {@code URLDecoder} is meant for forms, and would turn a plus sign
   * into a space.
   */
  static String decoded(String raw) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length());
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      if (c != '%') {
        bytes.writeBytes(String.valueOf(c).getBytes(StandardCharsets.UTF_8));
      } else {
        // A URI that has been parsed has two hexadecimal digits here.
        bytes.write(Integer.parseInt(raw, i + 1, i + 3, 16));
        i += 2;
      }
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
