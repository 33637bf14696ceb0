package io.quorate.raft.internal.grpc;

import io.quorate.core.time.Ticker;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A rate limiter for bytes. A caller may send immediately, and then waits for the returned time
 * before it sends more:
 *
 * <pre>  paid' = max(paid, now) + bytes / rate,   wait = max(0, paid' - now)</pre>
 *
 * where {@code paid} is the time up to which the rate is used up. Unused capacity is not saved, so
 * there is no burst after a pause. Thread-safe.
 */
public final class TokenBucket {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Ticker ticker;
  private final double nanosPerByte;
  private final long origin;

  /** The time up to which the rate is used up, relative to {@link #origin}. */
  private final AtomicLong paidNanos = new AtomicLong();

  public TokenBucket(long bytesPerSecond, Ticker ticker) {
    this.ticker = ticker;
    this.nanosPerByte = NANOS_PER_SECOND / bytesPerSecond;
    this.origin = ticker.nanos();
  }

  /** Accounts for bytes; returns how many nanoseconds to wait before the next call. */
  long take(long bytes) {
    long now = ticker.nanos() - origin;
    long cost = (long) (bytes * nanosPerByte);
    long paid = paidNanos.updateAndGet(before -> Math.max(before, now) + cost);
    return Math.max(0, paid - now);
  }
}
