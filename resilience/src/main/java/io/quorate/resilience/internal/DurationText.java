package io.quorate.resilience.internal;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The syntax of durations in policies, and in the gateway's configuration file. */
public final class DurationText {
  /** Describes the syntax for error messages. */
  public static final String EXPECTED = "a duration such as 200ms, 1.5s, 2min or 1h";

  private static final Pattern DURATION =
      Pattern.compile("(\\d{1,12}(?:\\.\\d{1,9})?) ?(ms|s|min|h)");
  private static final Map<String, Long> UNITS =
      Map.of(
          "ms", 1_000_000L, "s", 1_000_000_000L, "min", 60_000_000_000L, "h", 3_600_000_000_000L);

  private DurationText() {}

  /** Parses a duration; empty if the text is malformed. */
  public static Optional<Duration> parse(String text) {
    Matcher parts = DURATION.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    double nanos = Double.parseDouble(parts.group(1)) * requireNonNull(UNITS.get(parts.group(2)));
    return Optional.of(Duration.ofNanos(Math.round(nanos)));
  }
}
