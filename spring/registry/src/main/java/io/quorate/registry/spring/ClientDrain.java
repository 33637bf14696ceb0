package io.quorate.registry.spring;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Tells when the clients of a server have left: when no call has ended for two seconds after the
 * server was marked as draining.
 */
final class ClientDrain {
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final Ticker ticker;
  private final Duration longest;
  private volatile long lastCallNanos;

  /**
   * For one server.
   *
   * @param longest how long to wait for clients that do not leave
   */
  ClientDrain(Ticker ticker, Duration longest) {
    this.ticker = ticker;
    this.longest = longest;
    lastCallNanos = ticker.nanos();
  }

  void called() {
    lastCallNanos = ticker.nanos();
  }

  /**
   * How long to wait still.
   *
   * @param sinceNanos when the server was marked as draining
   */
  Duration left(long sinceNanos) {
    long waitedNanos = ticker.nanos() - sinceNanos;
    long quietNanos = Math.max(lastCallNanos - sinceNanos, 0) + QUIET.toNanos();
    return Duration.ofNanos(Math.max(0, Math.min(quietNanos, longest.toNanos()) - waitedNanos));
  }

  /** Waits for the clients; an interrupt ends that, and stays set. */
  void await() {
    long since = ticker.nanos();
    try {
      for (Duration left = left(since); !left.isZero(); left = left(since)) {
        TimeUnit.NANOSECONDS.sleep(left.toNanos());
      }
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }
}
