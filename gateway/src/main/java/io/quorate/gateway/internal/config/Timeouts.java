package io.quorate.gateway.internal.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the timeouts and intervals of routes. */
final class Timeouts {
  private static final Pattern TIME = Pattern.compile("([1-9]\\d{0,5})(ms|s|min|h)");

  private Timeouts() {}

  /** Adds a warning if a route has neither a timeout nor a policy, which includes one. */
  static void warnIfMissing(
      YamlValue route, String name, Map<String, YamlValue> fields, List<String> warnings) {
    if (!fields.containsKey("timeout") && !fields.containsKey("policy")) {
      warnings.add(
          route.place()
              + name
              + ": no timeout, so requests to a hanging upstream wait forever (expected: such as"
              + " timeout: 10s, or timeout: none)");
    }
  }

  /** Parses a duration, or {@code none}. */
  static Optional<Duration> optional(String text) {
    return text.equals("none") ? Optional.empty() : Optional.of(parse(text));
  }

  static Duration parse(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: a time such as 250ms, 5s, 2min or 1h)".formatted(text));
    }
    long amount = Long.parseLong(parts.group(1));
    return switch (parts.group(2)) {
      case "ms" -> Duration.ofMillis(amount);
      case "s" -> Duration.ofSeconds(amount);
      case "min" -> Duration.ofMinutes(amount);
      default -> Duration.ofHours(amount);
    };
  }
}
