package io.quorate.resilience;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses HTTP's {@code Retry-After} header: seconds, or a date (RFC 9110 §10.2.3, §5.6.7). */
final class RetryAfter {
  private static final Pattern SECONDS = Pattern.compile("[0-9]+");

  private static final List<DateTimeFormatter> DATES =
      List.of(
          DateTimeFormatter.RFC_1123_DATE_TIME,
          obsolete("EEEE, dd-MMM-yy HH:mm:ss 'GMT'"),
          obsolete("EEE MMM ppd HH:mm:ss yyyy"));

  private RetryAfter() {}

  private static DateTimeFormatter obsolete(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.US).withZone(ZoneOffset.UTC);
  }

  static Optional<Duration> parse(String header) {
    return parse(header, Instant.now());
  }

  /** Returns the delay, or nothing if the header is malformed. */
  static Optional<Duration> parse(String header, Instant now) {
    String value = header.strip();
    if (SECONDS.matcher(value).matches()) {
      return Optional.of(Duration.ofSeconds((long) Double.parseDouble(value)));
    }
    for (DateTimeFormatter format : DATES) {
      try {
        Duration delay = Duration.between(now, format.parse(value, Instant::from));
        return Optional.of(delay.isNegative() ? Duration.ZERO : delay);
      } catch (DateTimeParseException otherFormat) {
        // Try the next one.
      }
    }
    return Optional.empty();
  }
}
