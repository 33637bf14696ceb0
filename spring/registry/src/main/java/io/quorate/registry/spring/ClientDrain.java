package io.quorate.registry.spring;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the clients of a draining server to move away. They are assumed to have done so once no
 * request has completed for two seconds.
 */
final class ClientDrain {
  private static final Duration QUIET = Duration.ofSeconds(2);

  private final Ticker ticker;
  private final Duration timeout;
  private volatile long lastCallNanos;

  /**
   * Creates a drain for one server.
   *
   * @param timeout the maximum time to wait
   */
  ClientDrain(Ticker ticker, Duration timeout) {
    this.ticker = ticker;
    this.timeout = timeout;
    lastCallNanos = ticker.nanos();
  }

  void called() {
    lastCallNanos = ticker.nanos();
  }

  /**
   * Returns the remaining time to wait.
   *
   * @param sinceNanos when the server was marked as draining
   */
  Duration left(long sinceNanos) {
    long waitedNanos = ticker.nanos() - sinceNanos;
    long quietNanos = Math.max(lastCallNanos - sinceNanos, 0) + QUIET.toNanos();
    return Duration.ofNanos(Math.max(0, Math.min(quietNanos, timeout.toNanos()) - waitedNanos));
  }

  /** Blocks until the drain is over. If interrupted, returns early with the interrupt flag set. */
  void await() {
    long since = ticker.nanos();
    try {
      for (Duration left = left(since); !left.isZero(); left = left(since)) {
        TimeUnit.NANOSECONDS.sleep(left.toNanos());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
