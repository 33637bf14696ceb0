package io.quorate.raft.txlog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that the log's time never goes backwards or beyond the reserved interval. */
final class LogClockTest {
  private static final Instant T0 = Instant.parse("2026-03-01T12:00:00Z");

  private final AtomicLong nanos = new AtomicLong(5);
  private final AtomicInteger commitAttempts = new AtomicInteger();

  private void advance(Duration by) {
    nanos.addAndGet(by.toNanos());
  }

  private Instant now(LogClock clock, boolean committed) {
    return clock.now(reading -> {
      commitAttempts.incrementAndGet();
      if (committed) {
        clock.committed(reading);
        return CompletableFuture.completedFuture("");
      }
      return CompletableFuture.failedFuture(new IllegalStateException("away"));
    });
  }

  @Test
  void a_successor_starts_after_every_time_that_its_predecessor_may_have_returned() {
    LogClock first = new LogClock(nanos::get, T0);
    first.committed(T0);
    advance(LogClock.AHEAD);
    Instant given = now(first, false);
    assertThat(given).isEqualTo(T0.plus(LogClock.AHEAD));
    assertThat(commitAttempts).as("reading the clock needed no commit").hasValue(0);
    LogClock next = new LogClock(nanos::get, T0.minusSeconds(3600));
    next.advancePastReserved(T0);
    assertThat(next.reading()).isAfterOrEqualTo(given);
  }

  @Test
  void time_stops_while_no_reading_can_be_committed_and_resumes_afterwards() {
    LogClock clock = new LogClock(nanos::get, T0);
    clock.committed(T0);
    advance(LogClock.AHEAD.multipliedBy(5));
    assertThat(now(clock, false)).isEqualTo(T0.plus(LogClock.AHEAD));
    assertThat(now(clock, false)).isEqualTo(T0.plus(LogClock.AHEAD));
    assertThat(now(clock, true)).isEqualTo(T0.plus(LogClock.AHEAD.multipliedBy(5)));
  }
}
