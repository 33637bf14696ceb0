package io.quorate.playground.overload;

import java.util.OptionalInt;

/** Decides whether and when the simulated client retries. */
public interface RetryRule {
  /** Records a new call, before its first attempt. */
  void onCall();

  /**
   * Returns the milliseconds until the next attempt, or nothing to give up. Attempts count from 1.
   */
  OptionalInt onTimeout(int attempt);
}
