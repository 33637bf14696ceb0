package io.quorate.core.tx.remote.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The query parameters of a request, each of which may occur only once. */
record RequestQuery(Map<String, String> values) {
  RequestQuery {
    values = Map.copyOf(values);
  }

  /**
   * Parses a query string in the encoding of HTML forms, where a plus sign is a space.
   *
   * @param raw the percent-encoded query, or {@code null} if there is none
   * @param names the allowed parameters
   * @throws IllegalArgumentException if a parameter is unknown or repeated
   */
  static RequestQuery of(@Nullable String raw, Set<String> names) {
    Map<String, String> values = new HashMap<>();
    if (raw != null && !raw.isEmpty()) {
      for (String pair : raw.split("&", -1)) {
        int equals = pair.indexOf('=');
        String name = URLDecoder.decode(equals < 0 ? pair : pair.substring(0, equals), UTF_8);
        if (!names.contains(name)) {
          throw new IllegalArgumentException(
              "parameter: \"%s\" (expected: one of %s)"
                  .formatted(name, names.stream().sorted().toList()));
        }
        String value = equals < 0 ? "" : URLDecoder.decode(pair.substring(equals + 1), UTF_8);
        if (values.put(name, value) != null) {
          throw new IllegalArgumentException(name + ": twice (expected: once)");
        }
      }
    }
    return new RequestQuery(values);
  }

  String value(String name, String otherwise) {
    return values.getOrDefault(name, otherwise);
  }

  Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name));
  }
}
