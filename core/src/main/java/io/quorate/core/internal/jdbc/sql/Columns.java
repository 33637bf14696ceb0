package io.quorate.core.internal.jdbc.sql;

import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.TxHead.Status;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to and from their column representation. The codes are stored, and must not
 * change.
 */
public final class Columns {
  private static final int NANO_DIGITS = 9;
  private static final BigInteger NANOS = BigInteger.TEN.pow(NANO_DIGITS);

  private Columns() {}

  /**
   * Returns decimal seconds since 1970. Unlike SQL timestamps, they hold every {@link Instant}
   * exactly.
   */
  public static BigDecimal seconds(Instant time) {
    return BigDecimal.valueOf(time.getEpochSecond())
        .add(BigDecimal.valueOf(time.getNano(), NANO_DIGITS));
  }

  /** Decodes a time. */
  public static Instant instant(BigDecimal seconds) {
    BigInteger[] parts = seconds.setScale(NANO_DIGITS).unscaledValue().divideAndRemainder(NANOS);
    return Instant.ofEpochSecond(parts[0].longValueExact(), parts[1].longValueExact());
  }

  /** Encodes a duration as decimal seconds. */
  public static BigDecimal seconds(Duration duration) {
    return BigDecimal.valueOf(duration.getSeconds())
        .add(BigDecimal.valueOf(duration.getNano(), NANO_DIGITS));
  }

  /** Decodes a duration. */
  public static Duration duration(BigDecimal seconds) {
    Instant sinceEpoch = instant(seconds);
    return Duration.ofSeconds(sinceEpoch.getEpochSecond(), sinceEpoch.getNano());
  }

  /** Encodes the kind of a record. */
  public static int code(Kind kind) {
    return switch (kind) {
      case BEGIN -> 0;
      case STEP -> 1;
      case DECIDE -> 2;
      case PARK -> 3;
      case RESOLVE -> 4;
      case END -> 5;
    };
  }

  /** Decodes the kind of a record. */
  public static Kind kind(int code) {
    return switch (code) {
      case 0 -> Kind.BEGIN;
      case 1 -> Kind.STEP;
      case 2 -> Kind.DECIDE;
      case 3 -> Kind.PARK;
      case 4 -> Kind.RESOLVE;
      case 5 -> Kind.END;
      default ->
          throw new IllegalStateException("stored record kind: " + code + " (expected: 0..5)");
    };
  }

  /** Encodes the status of a head. */
  public static int code(Status status) {
    return switch (status) {
      case OPEN -> 0;
      case PARKED -> 1;
      case ENDED -> 2;
    };
  }

  /**
   * Returns a condition on the status. It has literals, which PostgreSQL can match with partial
   * indexes.
   */
  public static String statusIn(Set<Status> statuses) {
    return statuses.stream()
        .map(status -> Integer.toString(code(status)))
        .sorted()
        .collect(Collectors.joining(", ", "status in (", ")"));
  }

  /** Decodes the status of a head. */
  public static Status status(int code) {
    return switch (code) {
      case 0 -> Status.OPEN;
      case 1 -> Status.PARKED;
      case 2 -> Status.ENDED;
      default ->
          throw new IllegalStateException(
              "stored transaction status: " + code + " (expected: 0..2)");
    };
  }

  /** Encodes lock names as sorted lines, or as {@code null} if there are none. */
  public static @Nullable String locks(Collection<String> names) {
    return names.isEmpty()
        ? null
        : String.join("\n", names.stream().map(Columns::escaped).sorted().toList());
  }

  /** Decodes the lock names of a record. */
  public static Set<String> locks(@Nullable String lines) {
    if (lines == null) {
      return Set.of();
    }
    Set<String> names = new LinkedHashSet<>();
    List.of(lines.split("\n", -1)).forEach(line -> names.add(unescaped(line)));
    return names;
  }

  /**
   * Escapes a lock name so that every database stores it unchanged. Control characters, unpaired
   * surrogates and the backslash become <code>&#92;uXXXX</code>.
   */
  public static String escaped(String name) {
    StringBuilder text = new StringBuilder(name.length() + 16);
    for (int i = 0; i < name.length(); ) {
      int c = name.codePointAt(i);
      boolean isUnpairedSurrogate = c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE;
      if (c < ' ' || c == '\\' || isUnpairedSurrogate) {
        text.append(String.format("\\u%04X", c));
      } else {
        text.appendCodePoint(c);
      }
      i += Character.charCount(c);
    }
    return text.toString();
  }

  /** Reverses {@link #escaped}. */
  public static String unescaped(String text) {
    StringBuilder name = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); ) {
      if (text.charAt(i) == '\\') {
        name.append((char) Integer.parseInt(text, i + 2, i + 6, 16));
        i += 6;
      } else {
        name.append(text.charAt(i));
        i++;
      }
    }
    return name.toString();
  }
}
