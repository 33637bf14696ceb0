package io.quorate.demo.live;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the browser tabs that poll the live page, so that the demo exits only after each of them
 * has received the last state. Thread-safe.
 */
final class Viewers {
  /** A tab that has not polled for this long counts as closed. */
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Ticker ticker;
  private final Map<String, Long> polledNanos = new ConcurrentHashMap<>();

  Viewers(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Records that a state has been sent to a tab. */
  void served(String viewer, boolean wasLastState) {
    forgetClosedTabs();
    if (wasLastState) {
      polledNanos.remove(viewer);
    } else {
      polledNanos.put(viewer, ticker.nanos());
    }
  }

  /** Returns whether an open tab has not received the last state yet. */
  boolean isAnyWaiting() {
    forgetClosedTabs();
    return !polledNanos.isEmpty();
  }

  private void forgetClosedTabs() {
    polledNanos.values().removeIf(polled -> ticker.nanos() - polled >= TIMEOUT.toNanos());
  }
}
