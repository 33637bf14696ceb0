package io.quorate.raft.txlog;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.TxHead.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Indexes of the transactions: by due time, by status, and by the time at which they ended. */
final class TableIndex {

  private record Key(Instant at, TxId tx) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byTime = at.compareTo(other.at);
      return byTime != 0 ? byTime : tx.compareTo(other.tx);
    }
  }

  /**
   * The open transactions that have a due time, and those left by an older epoch, which are due
   * immediately.
   */
  private final TreeSet<Key> due = new TreeSet<>();

  /** The transactions without a due time that the newest epoch is working on. */
  private final TreeSet<Key> inProgress = new TreeSet<>();

  private final TreeSet<Key> ended = new TreeSet<>();
  private final Map<Status, NavigableSet<TxId>> byStatus = new EnumMap<>(Status.class);

  TableIndex() {
    for (Status status : Status.values()) {
      byStatus.put(status, new TreeSet<>());
    }
  }

  private NavigableSet<TxId> of(Status status) {
    return byStatus.computeIfAbsent(status, missing -> new TreeSet<>());
  }

  void add(TxHead head, long newest) {
    of(head.status()).add(head.tx());
    NavigableSet<Key> index = indexFor(head, newest);
    if (index != null) {
      index.add(key(head));
    }
  }

  /** Removes a transaction, under whichever epoch it was added. */
  void remove(TxHead head, long newest) {
    of(head.status()).remove(head.tx());
    NavigableSet<Key> index = indexFor(head, newest);
    if (index != null) {
      index.remove(key(head));
    }
  }

  private @Nullable NavigableSet<Key> indexFor(TxHead head, long newest) {
    return switch (head.status()) {
      case OPEN -> head.due() == null && head.epoch() == newest ? inProgress : due;
      case PARKED -> null;
      case ENDED -> ended;
    };
  }

  private static Key key(TxHead head) {
    Instant at = head.status() == Status.OPEN ? head.due() : null;
    return new Key(at == null ? head.changedAt() : at, head.tx());
  }

  /**
   * Makes the transactions that the previous epoch was working on due, so that the new epoch's
   * holder recovers them.
   */
  void onNewEpoch() {
    due.addAll(inProgress);
    inProgress.clear();
  }

  /** Returns the due transactions, the most overdue first. */
  List<TxId> due(Instant now, int limit) {
    List<TxId> found = new ArrayList<>();
    for (Key key : due) {
      if (found.size() == limit || key.at.isAfter(now)) {
        break;
      }
      found.add(key.tx);
    }
    return found;
  }

  /**
   * The transactions in any of the statuses, in the order of their ids, from the one after {@code
   * after} on.
   */
  List<TxId> list(Set<Status> statuses, @Nullable TxId after, int limit) {
    return statuses.stream()
        .flatMap(status ->
            (after == null ? of(status) : of(status).tailSet(after, false)).stream().limit(limit))
        .sorted()
        .limit(limit)
        .toList();
  }

  /** The transaction that ended longest ago. */
  @Nullable TxId oldestEnded() {
    return ended.isEmpty() ? null : ended.first().tx;
  }
}
