package io.quorate.gateway.internal.call;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Selects the calls that are routed to the canary version of a service.
 *
 * @param millionths the canary's fraction of the traffic, in parts per million
 * @param by the header for sticky routing, such as a user ID. Calls with the same value reach the
 *     same version, and those on the canary stay there when its fraction grows. Calls without the
 *     header are assigned at random
 * @param always a header condition that forces a call to the canary
 */
public record Canary(int millionths, Optional<Metadata.Key<String>> by, Optional<Match> always) {
  private static final int ALL = 1_000_000;
  private static final BigDecimal PERCENT = BigDecimal.valueOf(ALL / 100);

  /** The target of a canary version, and the requests that it gets. */
  public record Split<T>(T target, Canary canary) {}

  /** A condition on a header. An empty {@code value} matches any value. */
  public record Match(Metadata.Key<String> header, String value) {
    /** Reads {@code NAME=VALUE}, or {@code NAME} alone. */
    public static Match parse(String text) {
      int equals = text.indexOf('=');
      return equals < 0
          ? new Match(HeaderRules.key(text), "")
          : new Match(HeaderRules.key(text.substring(0, equals)), text.substring(equals + 1));
    }

    private boolean matches(Metadata headers) {
      Iterable<String> values = headers.getAll(header);
      if (values != null) {
        for (String each : values) {
          if (value.isEmpty() || each.equals(value)) {
            return true;
          }
        }
      }
      return false;
    }
  }

  /**
   * Converts a percentage with at most four decimal places to parts per million.
   *
   * @throws IllegalArgumentException if the text is not such a number from 0 to 100
   */
  public static int millionths(String percent) {
    try {
      int millionths = new BigDecimal(percent).multiply(PERCENT).intValueExact();
      if (millionths >= 0 && millionths <= ALL) {
        return millionths;
      }
    } catch (ArithmeticException | NumberFormatException e) {
      // Too many decimal places, or not a number: reported below.
    }
    throw new IllegalArgumentException(
        "\"%s\" (expected: a number from 0 to 100, with four decimals at most)".formatted(percent));
  }

  /**
   * Returns whether a call is routed to the canary.
   *
   * @param service salts the hash, so that the canaries of different services get different users
   */
  public boolean takes(String service, Metadata headers) {
    if (always.isPresent() && always.get().matches(headers)) {
      return true;
    }
    String value = by.map(headers::get).orElse(null);
    int bucket =
        value == null ? ThreadLocalRandom.current().nextInt(ALL) : bucket(service + "\n" + value);
    return bucket < millionths;
  }

  /** Hashes text to a bucket. The result must be stable across machines and releases. */
  private static int bucket(String text) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      return (int) Long.remainderUnsigned(ByteBuffer.wrap(hash).getLong(), ALL);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(
          "SHA-256 is not available; check the JVM's security providers", e);
    }
  }
}
