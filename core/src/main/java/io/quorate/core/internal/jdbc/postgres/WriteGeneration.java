package io.quorate.core.internal.jdbc.postgres;

import io.quorate.core.internal.jdbc.batch.BatchPlan;
import io.quorate.core.internal.jdbc.dialect.SessionTimeouts;
import io.quorate.core.internal.jdbc.dialect.TableNames;
import io.quorate.core.internal.jdbc.sql.DatabaseWork;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Fences a batch whose response was lost. Such a batch carries its own COMMIT, and may still wait
 * in the network or in a pooler, so reading the tables does not prove that it will never commit.
 *
 * <p>Each batch belongs to a generation. It commits only while the {@code renewals} counter of its
 * epoch or member is below that generation's limit, a multiple of 2<sup>32</sup>. Revoking raises
 * the counter to the limit, which other instances, of any release, see as one more renewal.
 *
 * <p>A batch holds its generation's transaction-level advisory lock from before its snapshot, and
 * revoking takes that lock exclusively. The batch has therefore either finished before the
 * revocation, or sees the raised counter. No other instance waits for that lock.
 *
 * <p>A revocation always writes, because only a writing commit waits for the synchronous standby,
 * and so proves that a batch which is then read back is durable. If the writer has been replaced
 * and has no counter left, it locks the shard's epoch row instead, which is a write too.
 *
 * <p>Used by one writer at a time; a revocation may run on any thread.
 */
final class WriteGeneration {

  /**
   * The SQL with which a batch takes its generation's shared lock. Its parameter is {@link
   * #lockKey}.
   */
  static final String ENTER = "pg_advisory_xact_lock_shared(?)::text";

  private static final String AWAIT_BATCHES = "pg_advisory_xact_lock(?)::text";

  private final long writerId = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
  private final String shard;
  private final TableNames names;
  private final SessionTimeouts timeouts;
  private long number = 1;

  WriteGeneration(String shard, TableNames names, SessionTimeouts timeouts) {
    this.shard = shard;
    this.names = names;
    this.timeouts = timeouts;
  }

  /** Returns the upper half of all lock keys, which {@code pg_locks} shows as {@code classid}. */
  long writerId() {
    return writerId;
  }

  long lockKey() {
    return (writerId << Integer.SIZE) + number;
  }

  long renewalsLimit() {
    return number << Integer.SIZE;
  }

  /** Skips the generations that another log object has revoked while using the same epoch. */
  void observe(long renewals) {
    number = Math.max(number, (renewals >> Integer.SIZE) + 1);
  }

  /** Starts the next generation, and returns the idempotent work that revokes the plan's. */
  DatabaseWork<?> advance(BatchPlan unanswered) {
    // Raise the counter of only one writer. That is enough, because the batch commits only if the
    // checks of all its writers pass.
    boolean isMember = !unanswered.members().isEmpty();
    String table = isMember ? names.member() : names.epoch();
    long row = isMember ? unanswered.members().iterator().next().number() : unanswered.epoch();
    PipelinedTransaction revoke =
        new PipelinedTransaction(
            PostgresTables.durableSettings(timeouts) + " || " + AWAIT_BATCHES,
            """
            with raised as (
              update %s set renewals = greatest(renewals, ?)
              where shard = ? and number = ? returning 1)
            select 1 from %s where shard = ? and not exists (select from raised) for key share
            """
                .formatted(table, names.epoch()));
    List<?> parameters = List.of(lockKey(), renewalsLimit(), shard, row, shard);
    number++;
    return connection -> {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(true);
      revoke.run(connection, parameters);
      connection.setAutoCommit(autoCommit);
      return true;
    };
  }
}
