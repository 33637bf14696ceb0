package io.quorate.gateway.internal.json;

import io.quorate.gateway.internal.json.JsonInput.Token;

/**
 * Converts JSON numbers, and strings that hold one, in time linear in their length. An instance is
 * reused for all numbers of a message.
 */
final class Decimal {
  /** The largest unsigned 64-bit integer, divided by ten. */
  private static final long TENTH_MAX = Long.divideUnsigned(-1, 10);

  /** The powers of ten that a double represents exactly. */
  private static final double[] POWERS = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  // Unless it has overflowed, the number is ±digits × 10^exponent, with digits unsigned.
  private boolean isNegative;
  private long digits;
  private long exponent;
  private boolean hasOverflowed;

  /**
   * Parses the current token and returns whether it is a number. Unlike a JSON number, a string may
   * have a plus sign, leading zeros, and digits on only one side of the point.
   */
  boolean parse(JsonInput in) {
    byte[] text = in.text;
    int at = in.start;
    if (at == in.end || (in.token != Token.NUMBER && in.token != Token.STRING)) {
      return false;
    }
    isNegative = text[at] == '-';
    at += isNegative || text[at] == '+' ? 1 : 0;
    digits = 0;
    hasOverflowed = false;
    int first = at;
    int point = -1;
    int zeros = 0; // Trailing zeros go into the exponent, so that 1.000 is an integer.
    for (; at < in.end; at++) {
      int digit = text[at] - '0';
      if (digit == 0) {
        zeros++;
      } else if (digit > 0 && digit <= 9) {
        appendZeros(zeros);
        append(digit);
        zeros = 0;
      } else if (text[at] == '.' && point < 0) {
        point = at;
      } else {
        break;
      }
    }
    exponent = (long) zeros - (point < 0 ? 0 : at - point - 1);
    return at - first > (point < 0 ? 0 : 1) && (at == in.end || parseExponent(text, at, in.end));
  }

  private boolean parseExponent(byte[] text, int start, int end) {
    int at = start + 1;
    boolean isDown = at < end && text[at] == '-';
    at += isDown || (at < end && text[at] == '+') ? 1 : 0;
    boolean isValid = at < end && (text[start] == 'e' || text[start] == 'E');
    long value = 0;
    for (; isValid && at < end; at++) {
      isValid = text[at] >= '0' && text[at] <= '9';
      value = Math.min(value * 10 + text[at] - '0', 1L << 40);
    }
    exponent += isDown ? -value : value;
    return isValid;
  }

  private void appendZeros(long count) {
    for (long i = 0; i < count && digits != 0 && !hasOverflowed; i++) {
      append(0);
    }
  }

  private void append(int digit) {
    hasOverflowed |= digits < 0 || digits > TENTH_MAX || (digits == TENTH_MAX && digit > 5);
    digits = digits * 10 + digit;
  }

  /** Whether the parsed number is an integer from {@code min} to the unsigned {@code max}. */
  boolean isInteger(long min, long max) {
    appendZeros(exponent);
    exponent = Math.min(exponent, 0);
    return !hasOverflowed
        && (exponent == 0 || digits == 0)
        && Long.compareUnsigned(digits, isNegative ? -min : max) <= 0;
  }

  /** The value of a number that {@link #isInteger} has accepted. */
  long toLong() {
    return isNegative ? -digits : digits;
  }

  /**
   * Returns the nearest double to the number just parsed. If the digits and the power of ten are
   * both exact, one operation rounds correctly (Clinger, 1990).
   */
  double toDouble(JsonInput in) {
    if (hasOverflowed || digits >>> 53 != 0 || Math.abs(exponent) > 22) {
      return Double.parseDouble(in.asString());
    }
    double power = POWERS[(int) Math.abs(exponent)];
    double value = exponent < 0 ? (double) digits / power : (double) digits * power;
    return isNegative ? -value : value;
  }

  /** Returns the nearest float. For exact float operands, rounding twice is harmless. */
  float toFloat(JsonInput in) {
    return hasOverflowed || digits >>> 24 != 0 || Math.abs(exponent) > 10
        ? Float.parseFloat(in.asString())
        : (float) toDouble(in);
  }
}
