package io.quorate.demo.live;

import static java.util.Objects.requireNonNullElse;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.sun.net.httpserver.Headers;
import io.quorate.demo.process.Node;
import io.quorate.harness.Picocli;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Validates and performs an action requested on the live page, such as {@code
 * {"action":"kill","node":"order-1"}}.
 */
final class Actions {
  private static final int DELAY_MILLIS_MAX = 5_000;

  private record Request(@Nullable String action, @Nullable String node, @Nullable Integer value) {}

  private Actions() {}

  /**
   * Guards against CSRF: returns whether the headers show a same-origin JSON request. A form on
   * another site cannot send JSON, and a script there needs a CORS permission that is never
   * granted.
   */
  static boolean isSameOrigin(Headers headers) {
    String origin = headers.getFirst("Origin");
    String site = headers.getFirst("Sec-Fetch-Site");
    String type = requireNonNullElse(headers.getFirst("Content-Type"), "");
    return type.split(";", 2)[0].strip().equalsIgnoreCase("application/json")
        && (origin == null || origin.equals("http://" + headers.getFirst("Host")))
        && (site == null || site.equals("same-origin"));
  }

  /**
   * Performs an action.
   *
   * @throws IllegalArgumentException if the request is invalid
   */
  static void perform(String json, Controls shop) throws IOException, InterruptedException {
    Request request = parse(json);
    switch (requireNonNullElse(request.action(), "missing")) {
      case "kill" -> shop.kill(node(request, shop));
      case "pause" -> shop.pause(node(request, shop));
      case "delay" -> shop.delay(value(request, DELAY_MILLIS_MAX));
      case "canary" -> shop.canary(value(request, 100));
      case String other ->
          throw new IllegalArgumentException(
              "action: %s (expected: one of kill, pause, delay, canary)".formatted(other));
    }
  }

  private static Request parse(String json) {
    try {
      return requireNonNullElse(
          new Gson().fromJson(json, Request.class), new Request(null, null, null));
    } catch (JsonParseException malformed) {
      throw new IllegalArgumentException(
          "body: malformed (expected: a JSON object with action, and node or value)", malformed);
    }
  }

  private static Node node(Request request, Controls shop) {
    return shop.nodes().stream()
        .filter(node -> node.name().equals(request.node()))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "node: %s (expected: one of %s)"
                    .formatted(request.node(), shop.nodes().stream().map(Node::name).toList())));
  }

  private static int value(Request request, int max) {
    Integer value = request.value();
    if (value == null) {
      throw new IllegalArgumentException("value: missing (expected: 0..%d)".formatted(max));
    }
    return (int) Picocli.within("value", value, 0, max);
  }
}
