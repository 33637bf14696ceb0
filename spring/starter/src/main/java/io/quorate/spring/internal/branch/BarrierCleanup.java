package io.quorate.spring.internal.branch;

import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the barrier's expired rows every hour. Several instances may do so concurrently. */
final class BarrierCleanup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BarrierCleanup.class);
  private static final int BATCH = 1_000;
  private static final Duration INTERVAL = Duration.ofHours(1);

  private final BarrierGc collector;
  private final DataSource dataSource;
  private final Duration retention;
  private final BackgroundLoop schedule;

  BarrierCleanup(Barrier barrier, DataSource dataSource, Duration retention) {
    this.collector = BarrierGc.of(barrier);
    this.dataSource = dataSource;
    this.retention = retention;
    this.schedule =
        new BackgroundLoop(
            "quorate-barrier-cleanup",
            INTERVAL,
            () -> {
              collect();
              return INTERVAL;
            },
            (failure, isFirst) -> {
              if (isFirst) {
                LOG.warn(
                    "background task failed task=quorate-barrier-cleanup cause={}",
                    failure.toString());
              }
            });
    Scheduler.system().start(schedule, Duration.ofMinutes(1));
  }

  /** Returns the number of rows deleted. */
  long collect() throws SQLException {
    long total = 0;
    for (int deleted = BATCH; deleted == BATCH; total += deleted) {
      deleted = collector.collect(dataSource, retention, BATCH);
    }
    return total;
  }

  @Override
  public void close() {
    schedule.close();
  }
}
