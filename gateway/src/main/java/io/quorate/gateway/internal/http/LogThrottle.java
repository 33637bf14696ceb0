package io.quorate.gateway.internal.http;

import io.quorate.core.time.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Limits a recurring log event to one line in 10 seconds. Thread-safe. */
public final class LogThrottle {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Ticker ticker = Ticker.system();
  private final AtomicLong dueNanos = new AtomicLong(ticker.nanos());
  private final AtomicLong events = new AtomicLong();

  /** Counts an event, and returns how many the next line stands for, or 0 if no line is due. */
  public long count() {
    events.incrementAndGet();
    long now = ticker.nanos();
    long due = dueNanos.get();
    return now - due >= 0 && dueNanos.compareAndSet(due, now + PERIOD_NANOS)
        ? events.getAndSet(0)
        : 0;
  }
}
