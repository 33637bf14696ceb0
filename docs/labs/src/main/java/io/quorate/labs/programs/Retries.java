package io.quorate.labs.programs;

import io.quorate.playground.overload.RetryRule;
import java.util.OptionalInt;
import java.util.Random;

/**
 * The retry rule that all calls of one client share: three attempts, with exponential backoff and
 * jitter. It has a mistake for you to find.
 *
 * <p>98% of the calls must succeed although the network loses 5% of the requests, and must do so
 * again 15 s after a slowdown of the service. Back off for at most 4 s, and use no clock.
 */
public final class Retries implements RetryRule {
  private static final int ATTEMPTS = 3;
  private static final int BACKOFF_MILLIS = 100;

  private final Random random = new Random(1);

  /** Runs once for each new call, before its first attempt. */
  @Override
  public void onCall() {}

  /**
   * Runs when an attempt has timed out.
   *
   * @param attempt 1 for the first attempt of a call
   * @return the milliseconds until the next attempt, or nothing to give up
   */
  @Override
  public OptionalInt onTimeout(int attempt) {
    if (attempt >= ATTEMPTS) {
      return OptionalInt.empty();
    }
    return OptionalInt.of(random.nextInt(BACKOFF_MILLIS << (attempt - 1)));
  }
}
