package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.internal.jdbc.connection.Database;
import io.quorate.core.internal.jdbc.sql.JdbcLoggers;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;

/**
 * Periodically deletes expired transactions on a background thread. Each batch is one database
 * transaction with at most {@value #BATCH_MAX} deletions. After a full batch, the purger waits
 * three times as long as that batch took, so that it clears a backlog without starving appends. A
 * failed batch, for example after a statement timeout, is retried at half the size.
 */
public final class Purger {
  private static final Logger LOG = JdbcLoggers.named("Purger");

  /** The maximum number of transactions that one batch deletes. */
  static final int BATCH_MAX = 500;

  /** A reduced batch size is doubled after this many full batches without a failure. */
  private static final int GROW_AFTER = 16;

  private static final Duration CLOSE_WAIT = Duration.ofMinutes(1);
  private static final long DELAY_NANOS_MIN = Duration.ofMillis(10).toNanos();

  private final String shard;
  private final long intervalNanos;
  private final IntUnaryOperator purge;
  private final Scheduler scheduler = Scheduler.system();
  private final BackgroundLoop loop;
  private boolean failing;
  private int batchSize = BATCH_MAX;
  private int fullBatches;

  /**
   * Creates a purger.
   *
   * @param purge deletes at most the given number of transactions, and returns how many it deleted
   */
  public Purger(JdbcLogConfig config, IntUnaryOperator purge) {
    this.shard = config.shard();
    this.intervalNanos = config.purgeEvery().toNanos();
    this.purge = purge;
    this.loop =
        new BackgroundLoop(
            "quorate-jdbc-purge-" + shard,
            config.purgeEvery(),
            () -> Duration.ofNanos(purgeBatch()),
            (failure, isFirst) ->
                LOG.error("purge of ended transactions failed: shard={}", config.shard(), failure));
  }

  /** Starts the thread, unless {@code purgeEvery} is 0. */
  public void start() {
    if (intervalNanos > 0) {
      scheduler.start(loop, Duration.ofNanos(intervalNanos));
    }
  }

  /** Stops the thread, and waits for the batch in progress. */
  public void close() {
    loop.close();
    scheduler.awaitStopped(loop, CLOSE_WAIT);
  }

  private void report(LogUnavailableException outage) {
    if (!failing) {
      LOG.warn("purge of ended transactions failed: shard={} cause={}", shard, outage.toString());
    }
    failing = true;
  }

  /** Deletes one batch, and returns the delay before the next one in nanoseconds. */
  private long purgeBatch() {
    long startNanos = Database.nanos();
    try {
      int deleted = purge.applyAsInt(batchSize);
      failing = false;
      if (deleted < batchSize) {
        return intervalNanos;
      }
      if (++fullBatches % GROW_AFTER == 0) {
        batchSize = Math.min(BATCH_MAX, 2 * batchSize);
      }
    } catch (LogUnavailableException outage) {
      fullBatches = 0;
      if (batchSize == 1) {
        report(outage);
        return intervalNanos;
      }
      batchSize /= 2;
    }
    long tookNanos = Database.nanos() - startNanos;
    return Math.min(intervalNanos, Math.max(DELAY_NANOS_MIN, 3 * tookNanos));
  }
}
