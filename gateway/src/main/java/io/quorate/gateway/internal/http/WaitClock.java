package io.quorate.gateway.internal.http;

import io.quorate.core.time.Ticker;

/**
 * Measures whether a request has waited longer for its client's body or for its upstream. Written
 * on the event loop, and read by any thread.
 */
final class WaitClock {
  /**
   * The state since the last change.
   *
   * @param balanceNanos the time spent on the client minus that spent on the upstream, until then
   */
  private record Phase(boolean isClient, long sinceNanos, long balanceNanos) {
    long balanceAt(long now) {
      return balanceNanos + (isClient ? now - sinceNanos : sinceNanos - now);
    }
  }

  private final Ticker ticker;
  private volatile Phase phase;

  WaitClock(Ticker ticker, boolean hasBody) {
    this.ticker = ticker;
    phase = new Phase(hasBody, ticker.nanos(), 0);
  }

  void waitFor(boolean isClient) {
    Phase last = phase;
    if (last.isClient != isClient) {
      long now = ticker.nanos();
      phase = new Phase(isClient, now, last.balanceAt(now));
    }
  }

  boolean isClientSlower() {
    return phase.balanceAt(ticker.nanos()) > 0;
  }
}
