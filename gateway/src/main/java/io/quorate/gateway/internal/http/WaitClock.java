package io.quorate.gateway.internal.http;

import io.quorate.core.time.Ticker;

/**
 * Measures whether a request has waited longer for its client's body or for its upstream. Written
 * on the event loop, and read by any thread.
 *
 * <p>If a timeout expires while the request is still incomplete, and most of the time was spent
 * waiting for the client, the status is 408 instead of 504, and nothing counts against the
 * upstream.
 */
final class WaitClock {
  private static final int CLIENT = 1;
  private static final int UPSTREAM = -1;

  /**
   * The weight of the time after the request is complete. The upstream counts as the slower side
   * once this phase makes up a fifth of the total, however slow the upload was.
   */
  private static final int RESPONSE = -4;

  /**
   * The state since the last change.
   *
   * @param weight how the time of this phase counts
   * @param balanceNanos the weighted time of all earlier phases
   */
  private record Phase(int weight, long sinceNanos, long balanceNanos) {
    long balanceAt(long now) {
      return balanceNanos + weight * (now - sinceNanos);
    }
  }

  private final Ticker ticker;
  private final long begunNanos;
  private volatile Phase phase;

  WaitClock(Ticker ticker, boolean hasBody) {
    this.ticker = ticker;
    begunNanos = ticker.nanos();
    phase = new Phase(hasBody ? CLIENT : RESPONSE, begunNanos, 0);
  }

  void waitFor(boolean isClient) {
    enter(isClient ? CLIENT : UPSTREAM);
  }

  void complete() {
    enter(RESPONSE);
  }

  private void enter(int weight) {
    Phase last = phase;
    if (last.weight != weight && last.weight != RESPONSE) {
      long now = ticker.nanos();
      phase = new Phase(weight, now, last.balanceAt(now));
    }
  }

  boolean isClientSlower() {
    return phase.balanceAt(ticker.nanos()) > 0;
  }
}
