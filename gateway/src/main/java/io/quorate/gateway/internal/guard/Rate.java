package io.quorate.gateway.internal.guard;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A token bucket that holds {@code calls} tokens and refills completely within {@code period}. */
public record Rate(int calls, Duration period) {
  private static final Pattern TEXT = Pattern.compile("([1-9]\\d{0,5})/(s|min|h)");
  private static final Map<String, Duration> PERIODS =
      Map.of("s", Duration.ofSeconds(1), "min", Duration.ofMinutes(1), "h", Duration.ofHours(1));

  /**
   * Parses a rate such as {@code 100/s}.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  public static Rate parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "\"%s\" (expected: calls and a time, such as 100/s, 500/min or 1000/h)".formatted(text));
    }
    return new Rate(
        Integer.parseInt(parts.group(1)), requireNonNull(PERIODS.get(parts.group(2)), "period"));
  }
}
