package io.quorate.raft.txlog;

import io.quorate.core.time.Ticker;
import java.time.Duration;

/**
 * The deadline of a call, on the machine's monotonic clock.
 *
 * @param ticker the clock
 * @param atNanos the deadline, as a reading of the clock
 */
record Deadline(Ticker ticker, long atNanos) {

  static Deadline after(Duration timeout) {
    Ticker ticker = Ticker.system();
    return new Deadline(ticker, ticker.nanos() + timeout.toNanos());
  }

  /** The time left; zero or negative once the deadline has passed. */
  long leftNanos() {
    return atNanos - ticker.nanos();
  }

  boolean isExpired() {
    return leftNanos() <= 0;
  }
}
