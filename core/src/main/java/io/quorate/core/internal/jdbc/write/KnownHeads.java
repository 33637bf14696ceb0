package io.quorate.core.internal.jdbc.write;

import io.quorate.core.internal.jdbc.batch.PendingAppend;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of the last sequence number of recently written transactions. It lets a {@code LAZY}
 * append be validated, and return, without a database round trip.
 *
 * <p>Only a transaction's current owner can append to it, and all of its appends pass through this
 * cache. An entry is therefore stale only if that owner has been replaced. The database then
 * rejects the record when it is written, which is equivalent to losing it in a crash.
 *
 * <p>Guarded by the queue's lock. At most {@value #ENTRIES_MAX} entries, about 3 MiB.
 *
 * <p>A {@code LAZY} append also returns immediately if two-phase commit generated its ID. One that
 * takes a lock always costs as much as a {@code FORCED} one.
 */
final class KnownHeads {
  private static final int ENTRIES_MAX = 10_000;

  /** The last record of a transaction; without an epoch, the transaction does not exist yet. */
  private record Known(int seq, @Nullable Epoch epoch) {
    boolean isOwnedBy(Epoch writer) {
      return epoch == null
          || (epoch.number() == writer.number() && epoch.owner().equals(writer.owner()));
    }
  }

  private final Map<TxId, Integer> inFlight = new HashMap<>();
  private final Map<TxId, Known> known =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<TxId, Known> eldest) {
          return size() > ENTRIES_MAX;
        }
      };

  /**
   * Accepts a {@code LAZY} append if the cache proves it valid. Otherwise the database must check
   * it.
   */
  boolean accepts(PendingAppend append) {
    TxId tx = append.tx();
    @Nullable Known head = known.get(tx);
    if (head == null
        || inFlight.containsKey(tx)
        || !head.isOwnedBy(append.epoch)
        || head.seq() + 1 != append.records.getFirst().seq()) {
      return false;
    }
    for (LogRecord record : append.records) {
      if (!record.locks().isEmpty()) {
        return false;
      }
    }
    remember(append);
    return true;
  }

  /** Records that an append is in flight, which disables the cache for its transaction. */
  void awaited(PendingAppend append) {
    inFlight.merge(append.tx(), 1, Integer::sum);
  }

  /** Records the result of an append that was passed to {@link #awaited}. */
  void decided(PendingAppend append, boolean written) {
    inFlight.computeIfPresent(append.tx(), (tx, count) -> count == 1 ? null : count - 1);
    if (written) {
      remember(append);
    } else {
      known.remove(append.tx());
    }
  }

  void assumeUnused(TxId tx) {
    known.putIfAbsent(tx, new Known(-1, null));
  }

  void forget(TxId tx) {
    known.remove(tx);
  }

  void forgetAll() {
    known.clear();
  }

  private void remember(PendingAppend append) {
    if (append.last().kind() == LogRecord.Kind.END) {
      known.remove(append.tx());
    } else {
      known.put(append.tx(), new Known(append.last().seq(), append.epoch));
    }
  }
}
