package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.jdbc.sql.Refusals;
import io.quorate.core.time.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the database refuses all records, although polls and leases still work. One thread
 * at a time reports to it, and any may read it.
 *
 * <p>A refused append is retried for {@code unavailableAfter}, so that its step is not repeated
 * meanwhile. This does not apply to a transaction's first record, or to a request such as {@code
 * cancel} while no call is in flight, for which a caller is waiting; see {@code
 * SharedLog.setFailsFast}. An outage begins after 5 s of refusals, and ends when a record is
 * written, or 20 s after the last refusal.
 */
final class AppendOutage {
  /** A shorter series of refusals can be the rotation of a user. */
  private static final long BEGINS_AFTER_NANOS = Duration.ofSeconds(5).toNanos();

  /** An instance that is reported as down may get no traffic that could show its recovery. */
  private static final long EXPIRES_AFTER_NANOS = Duration.ofSeconds(20).toNanos();

  private record Series(SQLException last, long firstNanos, long lastNanos) {}

  private final Ticker ticker;
  private volatile @Nullable Series series;

  AppendOutage(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Ignores failures other than refusals: polls detect a lost connection, and also its end. */
  void onFailure(SQLException failure) {
    if (Refusals.isRefusal(failure)) {
      long now = ticker.nanos();
      series = new Series(failure, current().map(Series::firstNanos).orElse(now), now);
    }
  }

  void onWritten() {
    series = null;
  }

  /** Returns the last refusal, if there is an outage. */
  Optional<Throwable> cause() {
    return current()
        .filter(each -> each.lastNanos - each.firstNanos >= BEGINS_AFTER_NANOS)
        .map(Series::last);
  }

  private Optional<Series> current() {
    return Optional.ofNullable(series)
        .filter(each -> ticker.nanos() - each.lastNanos < EXPIRES_AFTER_NANOS);
  }
}
