package io.quorate.core.tx.commitment;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.core.retry.Retry;
import java.time.Duration;

/**
 * The timeout and retry policies for calls to one participant.
 *
 * @param timeout the timeout of a single call; positive
 * @param tries the retry policy for a try whose result is unknown; when it is exhausted, the
 *     transaction is cancelled
 * @param deliveries the retry policy for a confirm or cancel whose result is unknown; when it is
 *     exhausted, the branch waits for an operator
 */
public record Terms(Duration timeout, Retry tries, Retry deliveries) {
  public Terms {
    requireNonNull(tries, "tries");
    requireNonNull(deliveries, "deliveries");
    Require.positive("timeout", timeout);
  }

  /**
   * Returns the defaults: a timeout of 10 s per call, five attempts for a try, and unlimited
   * attempts for a confirm or cancel.
   */
  public static Terms defaults() {
    return new Terms(
        Duration.ofSeconds(10),
        Retry.exponential(Duration.ofMillis(50), Duration.ofSeconds(5)).attempts(5),
        Retry.forever());
  }
}
