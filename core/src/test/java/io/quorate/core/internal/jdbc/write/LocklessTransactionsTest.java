package io.quorate.core.internal.jdbc.write;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.jdbc.batch.BatchPlan;
import io.quorate.core.internal.jdbc.batch.Member;
import io.quorate.core.internal.jdbc.batch.PendingAppend;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Kind;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The lock table is skipped only if this writer has seen the transaction's whole history. */
final class LocklessTransactionsTest {
  private final LocklessTransactions lockless = new LocklessTransactions();
  private @Nullable Member member = new Member(1, 2, "shop-1");
  private long token = 2;

  private BatchPlan plan(String tx, int seq, Kind kind, String... locks) {
    var record =
        new LogRecord(
            new TxId(tx), seq, kind, LogRecord.Force.FORCED, null, Set.of(locks), new byte[1]);
    var append = new PendingAppend(new Epoch("shop-1", token), member, List.of(record), 1, true, 0);
    return requireNonNull(BatchPlan.optimistic("shard", List.of(append), Instant.EPOCH));
  }

  private void commit(String tx, int seq, String... locks) {
    lockless.afterCommit(
        lockless.beforeWrite(plan(tx, seq, seq == 0 ? Kind.BEGIN : Kind.STEP, locks)));
  }

  private boolean endReleasesLocks(String tx, int seq) {
    BatchPlan end = plan(tx, seq, Kind.END);
    lockless.afterCommit(lockless.beforeWrite(end));
    return end.releasing().contains(new TxId(tx));
  }

  @Test
  void only_a_transaction_that_took_no_lock_skips_the_release() {
    commit("plain", 0);
    commit("plain", 1);
    commit("locking", 0, "a");
    commit("locking", 1);

    assertThat(endReleasesLocks("plain", 2)).isFalse();
    assertThat(endReleasesLocks("locking", 2)).isTrue();
  }

  @Test
  void a_record_from_another_writer_may_have_taken_a_lock() {
    commit("begun-elsewhere", 1);
    commit("continued-elsewhere", 0);
    commit("continued-elsewhere", 2);

    assertThat(endReleasesLocks("begun-elsewhere", 2)).isTrue();
    assertThat(endReleasesLocks("continued-elsewhere", 3)).isTrue();
  }

  @Test
  void a_write_with_an_unknown_result_may_have_taken_a_lock() {
    commit("reused", 0);
    assertThat(lockless.beforeWrite(plan("reused", 0, Kind.BEGIN, "a"))).isEmpty();

    assertThat(endReleasesLocks("reused", 1)).isTrue();
  }

  @Test
  void another_owner_may_have_rewritten_the_history() {
    commit("claimed-again", 0);
    commit("same-number", 0);

    token = 3;
    assertThat(endReleasesLocks("claimed-again", 1)).isTrue();
    token = 2;
    member = new Member(1, 2, "shop-2");
    assertThat(endReleasesLocks("same-number", 1)).isTrue();
  }

  @Test
  void a_single_coordinator_always_releases() {
    member = null;
    commit("plain", 0);

    assertThat(endReleasesLocks("plain", 1)).isTrue();
  }

  @Test
  void the_least_recently_written_transaction_is_forgotten_first() {
    for (int i = 0; i <= LocklessTransactions.ENTRIES_MAX; i++) {
      commit("order-" + i, 0);
    }

    assertThat(endReleasesLocks("order-0", 1)).isTrue();
    assertThat(endReleasesLocks("order-1", 1)).isFalse();
  }
}
