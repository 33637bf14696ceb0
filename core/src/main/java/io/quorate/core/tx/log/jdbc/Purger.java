package io.quorate.core.tx.log.jdbc;

import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.tx.log.LogUnavailableException;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forgets ended transactions from time to time, on a thread of its own. A turn is one database
 * transaction that forgets at most {@value #TURN_MAX}; after a full one the next follows soon, but
 * not before three times as long as it took, so that a backlog is worked off beside the appends. A
 * turn that fails, by a statement timeout for example, is repeated with half the batch size.
 */
final class Purger {
  private static final Logger LOG = LoggerFactory.getLogger(Purger.class);

  /** How many transactions one turn forgets. */
  static final int TURN_MAX = 500;

  /** After so many full turns in a row, a reduced batch size is doubled. */
  private static final int GROW_AFTER = 16;

  private static final Duration CLOSE_WAIT = Duration.ofMinutes(1);
  private static final long PAUSE_LEAST_NANOS = Duration.ofMillis(10).toNanos();

  private final String shard;
  private final long everyNanos;
  private final IntUnaryOperator forget;
  private final Scheduler scheduler = Scheduler.system();
  private final BackgroundLoop loop;
  private boolean failing;
  private int batchSize = TURN_MAX;
  private int fullTurns;

  /**
   * @param forget forgets at most so many and says how many it found
   */
  Purger(JdbcLogConfig config, IntUnaryOperator forget) {
    this.shard = config.shard();
    this.everyNanos = config.purgeEvery().toNanos();
    this.forget = forget;
    this.loop =
        new BackgroundLoop(
            "quorate-jdbc-purge-" + shard,
            config.purgeEvery(),
            () -> Duration.ofNanos(turn()),
            (failure, isFirst) ->
                LOG.error("purge of ended transactions failed: shard={}", config.shard(), failure));
  }

  /** Starts the thread, unless {@code purgeEvery} is 0. */
  void start() {
    if (everyNanos > 0) {
      scheduler.start(loop, Duration.ofNanos(everyNanos));
    }
  }

  /** Ends the thread after the turn that is under way. */
  void close() {
    loop.close();
    scheduler.awaitStopped(loop, CLOSE_WAIT);
  }

  private void report(LogUnavailableException away) {
    if (!failing) {
      LOG.warn("purge of ended transactions failed: shard={} cause={}", shard, away.toString());
    }
    failing = true;
  }

  /** Returns the delay before the next turn. */
  private long turn() {
    long startNanos = Database.nanos();
    try {
      int gone = forget.applyAsInt(batchSize);
      failing = false;
      if (gone < batchSize) {
        return everyNanos;
      }
      if (++fullTurns % GROW_AFTER == 0) {
        batchSize = Math.min(TURN_MAX, 2 * batchSize);
      }
    } catch (LogUnavailableException away) {
      fullTurns = 0;
      if (batchSize == 1) {
        report(away);
        return everyNanos;
      }
      batchSize /= 2;
    }
    long tookNanos = Database.nanos() - startNanos;
    return Math.min(everyNanos, Math.max(PAUSE_LEAST_NANOS, 3 * tookNanos));
  }
}
