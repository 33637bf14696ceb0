package io.quorate.core.internal;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Range checks for arguments and options. Bounds are inclusive.
 *
 * <p>A value out of range causes an {@link IllegalArgumentException} that names the field, the
 * value and the rule, and null causes a {@link NullPointerException} that names the field. A check
 * that passes allocates nothing.
 */
public final class Require {
  private Require() {}

  /** Checks that a number is {@code min} or greater. */
  public static void atLeast(String field, long value, long min) {
    if (value < min) {
      throw outOfRange(field, value, ">= " + min);
    }
  }

  /** Checks that a duration is {@code min} or longer. */
  public static void atLeast(String field, Duration value, Duration min) {
    if (requireNonNull(value, field).compareTo(min) < 0) {
      throw outOfRange(field, value, ">= " + min);
    }
  }

  /** Checks that a size, in a unit such as "bytes", is {@code max} or less. */
  public static void atMost(String field, long size, long max, String unit) {
    if (size > max) {
      throw outOfRange(field, size + " " + unit, "<= " + max);
    }
  }

  /** Checks that a number is between {@code min} and {@code max}. */
  public static void within(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw outOfRange(field, value, min + ".." + max);
    }
  }

  /** Checks that a duration is between {@code min} and {@code max}. */
  public static void within(String field, Duration value, Duration min, Duration max) {
    if (requireNonNull(value, field).compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw outOfRange(field, value, min + ".." + max);
    }
  }

  /** Checks that a duration is longer than zero, and returns it. */
  public static Duration positive(String field, Duration value) {
    if (requireNonNull(value, field).isNegative() || value.isZero()) {
      throw outOfRange(field, value, "> 0");
    }
    return value;
  }

  /** Checks that a duration is zero or longer. */
  public static void notNegative(String field, Duration value) {
    if (requireNonNull(value, field).isNegative()) {
      throw outOfRange(field, value, ">= 0");
    }
  }

  private static IllegalArgumentException outOfRange(String field, Object value, String rule) {
    return new IllegalArgumentException(field + ": " + value + " (expected: " + rule + ")");
  }
}
