package io.quorate.gateway.internal.json;

import com.google.protobuf.WireFormat;
import io.quorate.gateway.internal.json.JsonInput.Token;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;

/** The JSON forms of {@code google.protobuf.Timestamp} and {@code google.protobuf.Duration}. */
final class TimeText {
  private static final long TIMESTAMP_SECONDS_MIN = -62_135_596_800L; // 0001-01-01T00:00:00Z
  private static final long TIMESTAMP_SECONDS_MAX = 253_402_300_799L; // 9999-12-31T23:59:59Z
  private static final long DURATION_SECONDS_MAX = 315_576_000_000L;
  private static final int NANOS_MAX = 999_999_999;
  private static final int DAY_SECONDS = 86_400;
  private static final String TIMESTAMP =
      "a valid RFC 3339 date and time in the years 1 to 9999, such as 2025-12-31T23:59:59Z";
  private static final String DURATION =
      "seconds with up to nine decimals, such as \"1.5s\", for a duration of at most 10,000 years";

  private final JsonInput in;
  private final String rule;
  private int at;

  private TimeText(JsonInput in, String rule) {
    in.expect(Token.STRING, rule);
    this.in = in;
    this.rule = rule;
    this.at = in.start;
  }

  static void readTimestamp(JsonInput in, WireOutput out) {
    TimeText text = new TimeText(in, TIMESTAMP);
    int year = text.digits(4, 0, 9999);
    int month = text.after('-', 1, 12);
    int day = text.after('-', 1, Month.of(month).length(Year.isLeap(year)));
    int time = text.after('T', 0, 23) * 3600 + text.after(':', 0, 59) * 60 + text.after(':', 0, 59);
    int nanos = text.nanos();
    if (!text.take('Z')) {
      int sign = text.take('-') ? -1 : 1;
      text.check(sign < 0 || text.take('+'));
      time -= sign * (text.digits(2, 0, 23) * 3600 + text.after(':', 0, 59) * 60);
    }
    long seconds = LocalDate.of(year, month, day).toEpochDay() * DAY_SECONDS + time;
    text.check(text.at == in.end && isTimestamp(seconds, nanos));
    write(seconds, nanos, out);
  }

  static void readDuration(JsonInput in, WireOutput out) {
    TimeText text = new TimeText(in, DURATION);
    int sign = text.take('-') ? -1 : 1;
    long seconds = 0;
    do {
      seconds = seconds * 10 + text.digits(1, 0, 9);
      text.check(seconds <= DURATION_SECONDS_MAX);
    } while (text.isAtDigit());
    int nanos = text.nanos();
    text.check(text.take('s') && text.at == in.end);
    write(sign * seconds, sign * nanos, out);
  }

  private static void write(long seconds, int nanos, WireOutput out) {
    if (seconds != 0) {
      out.tag(1, WireFormat.WIRETYPE_VARINT);
      out.varint(seconds);
    }
    if (nanos != 0) {
      out.tag(2, WireFormat.WIRETYPE_VARINT);
      out.varint(nanos);
    }
  }

  /** Reads an optional fraction. Digits beyond the ninth would be lost, so they must be zeros. */
  private int nanos() {
    int nanos = 0;
    if (take('.')) {
      int scale = 100_000_000;
      do {
        nanos += scale * digits(1, 0, scale == 0 ? 0 : 9);
        scale /= 10;
      } while (isAtDigit());
    }
    return nanos;
  }

  /** Reads a separator and two digits. */
  private int after(char separator, int min, int max) {
    check(take(separator));
    return digits(2, min, max);
  }

  private int digits(int count, int min, int max) {
    int value = 0;
    for (int i = 0; i < count; i++) {
      check(isAtDigit());
      value = value * 10 + in.text[at++] - '0';
    }
    check(value >= min && value <= max);
    return value;
  }

  private boolean isAtDigit() {
    return at < in.end && in.text[at] >= '0' && in.text[at] <= '9';
  }

  private boolean take(char expected) {
    boolean isThere = at < in.end && in.text[at] == expected;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private void check(boolean isValid) {
    if (!isValid) {
      throw in.wrong(rule);
    }
  }

  private static boolean isTimestamp(long seconds, long nanos) {
    return seconds >= TIMESTAMP_SECONDS_MIN
        && seconds <= TIMESTAMP_SECONDS_MAX
        && nanos >= 0
        && nanos <= NANOS_MAX;
  }

  static void writeTimestamp(long seconds, long nanos, JsonOutput out) {
    if (!isTimestamp(seconds, nanos)) {
      throw outOfRange(seconds, nanos, "a timestamp in the years 1 to 9999");
    }
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(seconds, DAY_SECONDS));
    int time = Math.floorMod(seconds, DAY_SECONDS);
    out.put('"').digits(date.getYear(), 4);
    out.put('-').digits(date.getMonthValue(), 2);
    out.put('-').digits(date.getDayOfMonth(), 2);
    out.put('T').digits(time / 3600, 2);
    out.put(':').digits(time / 60 % 60, 2);
    out.put(':').digits(time % 60, 2);
    writeNanos(nanos, out);
    out.ascii("Z\"");
  }

  static void writeDuration(long seconds, long nanos, JsonOutput out) {
    if (seconds < -DURATION_SECONDS_MAX
        || seconds > DURATION_SECONDS_MAX
        || Math.abs(nanos) > NANOS_MAX
        || Long.signum(seconds) * Long.signum(nanos) < 0) {
      throw outOfRange(
          seconds,
          nanos,
          "a duration of at most 10,000 years, whose seconds and nanos have the same sign");
    }
    out.ascii(seconds < 0 || nanos < 0 ? "\"-" : "\"").integer(Math.abs(seconds));
    writeNanos(Math.abs(nanos), out);
    out.ascii("s\"");
  }

  /** Writes 0, 3, 6 or 9 decimals. */
  private static void writeNanos(long nanos, JsonOutput out) {
    if (nanos % 1_000 != 0) {
      out.put('.').digits(nanos, 9);
    } else if (nanos % 1_000_000 != 0) {
      out.put('.').digits(nanos / 1_000, 6);
    } else if (nanos != 0) {
      out.put('.').digits(nanos / 1_000_000, 3);
    }
  }

  private static InvalidResponseException outOfRange(long seconds, long nanos, String rule) {
    return new InvalidResponseException(seconds + " s and " + nanos + " ns", rule);
  }
}
