package io.quorate.gateway.internal.status;

import java.time.Duration;
import java.util.Optional;

/** The header {@code grpc-timeout}: one to eight digits and a unit. */
public final class GrpcTimeout {
  private static final int DIGITS_MAX = 8;

  private GrpcTimeout() {}

  /**
   * Parses the header.
   *
   * @return empty if the header is empty or the timeout exceeds about 292 years
   * @throws IllegalArgumentException if it is malformed
   */
  public static Optional<Duration> parse(String header) {
    if (header.isEmpty()) {
      return Optional.empty();
    }
    int digits = header.length() - 1;
    boolean isNumber = header.chars().limit(digits).allMatch(c -> c >= '0' && c <= '9');
    long unitNanos = unitNanos(header.charAt(digits));
    if (digits < 1 || digits > DIGITS_MAX || !isNumber || unitNanos == 0) {
      throw new IllegalArgumentException(
          "grpc-timeout: \"%s\" (expected: 1 to 8 digits and H, M, S, m, u or n)"
              .formatted(header));
    }
    long amount = Long.parseLong(header.substring(0, digits));
    return amount > Long.MAX_VALUE / unitNanos
        ? Optional.empty()
        : Optional.of(Duration.ofNanos(amount * unitNanos));
  }

  private static long unitNanos(char unit) {
    return switch (unit) {
      case 'H' -> 3_600_000_000_000L;
      case 'M' -> 60_000_000_000L;
      case 'S' -> 1_000_000_000;
      case 'm' -> 1_000_000;
      case 'u' -> 1_000;
      case 'n' -> 1;
      default -> 0;
    };
  }
}
