package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.jdbc.batch.BatchPlan;
import io.quorate.core.internal.jdbc.batch.Member;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Remembers the transactions that are known to hold no semantic locks, so that ending them need not
 * access the lock table.
 *
 * <p>That is known only if this writer has committed every record of the transaction, for one
 * replica and with one fencing token. A single coordinator's transactions are not tracked, because
 * several log objects may use its epoch. Forgetting a transaction is always safe.
 *
 * <p>Used by one writer at a time.
 */
final class LocklessTransactions {
  static final int ENTRIES_MAX = 10_000;

  private record LastWrite(int seq, long token, Member member) {}

  /** In the order of their last writes. */
  private final SequencedMap<TxId, LastWrite> known = new LinkedHashMap<>();

  /**
   * Exempts the plan's lockless transactions from releasing locks. Forgets all of its transactions,
   * because the result of the write may remain unknown.
   *
   * @return the heads to pass to {@link #afterCommit}
   */
  List<BatchPlan.Head> beforeWrite(BatchPlan plan) {
    Set<TxId> locking = plan.taken().isEmpty() ? Set.of() : new HashSet<>(plan.taken().values());
    List<BatchPlan.Head> stillLockless = new ArrayList<>();
    for (BatchPlan.Head head : plan.heads().values()) {
      TxId tx = head.last().tx();
      LastWrite last = known.remove(tx);
      boolean wasLockless = head.was() < 0 || (last != null && continues(head, last));
      if (wasLockless && head.last().kind() == LogRecord.Kind.END) {
        plan.skipLockRelease(tx);
      } else if (wasLockless && !locking.contains(tx)) {
        stillLockless.add(head);
      }
    }
    return stillLockless;
  }

  private static boolean continues(BatchPlan.Head head, LastWrite last) {
    return head.was() == last.seq
        && head.epoch() == last.token
        && last.member.equals(head.member());
  }

  void afterCommit(List<BatchPlan.Head> lockless) {
    for (BatchPlan.Head head : lockless) {
      if (head.member() != null) {
        known.put(head.last().tx(), new LastWrite(head.last().seq(), head.epoch(), head.member()));
      }
    }
    while (known.size() > ENTRIES_MAX) {
      known.pollFirstEntry();
    }
  }
}
