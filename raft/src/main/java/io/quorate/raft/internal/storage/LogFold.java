package io.quorate.raft.internal.storage;

import io.quorate.raft.internal.storage.Checkpoint.CorruptRange;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs a group's Raft log by applying its {@link LogEvent}s in order. Performs no I/O.
 *
 * <p><b>A batch whose payload is corrupt</b> leaves a gap at its index. The gap is harmless if a
 * later truncation, batch, snapshot or compaction would have removed the batch anyway; otherwise
 * the log ends before the gap.
 *
 * <p><b>An unreadable range</b> may have held a truncation, and entries that replaced those before
 * it. The entries before the range form a log that this node once had, but joining them with the
 * entries after it could produce a log that no leader ever had, which would violate the Log
 * Matching Property (Raft paper, §5.3). Later entries are therefore ignored until a snapshot
 * replaces the log or a checkpoint marks the range as repaired.
 *
 * <p>In both cases the node may have lost entries that it acknowledged, so the result is marked as
 * in doubt. Voting on the basis of the shorter log could elect a leader that lacks a committed
 * entry (§5.4.1).
 */
final class LogFold {

  /** A batch in the log, or the gap of a corrupt one. */
  private record Item(long firstIndex, long term, long start, @Nullable EntryBatch batch) {}

  /**
   * The reconstructed log.
   *
   * @param baseIndex the index of the last compacted entry
   * @param baseTerm the term of that entry
   * @param batches the batches that follow that entry, without gaps
   * @param inDoubt whether acknowledged entries may be missing
   * @param unrepaired the unreadable ranges that no checkpoint has marked as repaired
   */
  record RecoveredLog(
      long baseIndex,
      long baseTerm,
      List<LogEvent.Batch> batches,
      boolean inDoubt,
      List<CorruptRange> unrepaired) {

    long lastIndex() {
      return batches.isEmpty() ? baseIndex : batches.getLast().batch().lastIndex();
    }

    long lastTerm() {
      return batches.isEmpty() ? baseTerm : batches.getLast().batch().term();
    }
  }

  private final List<Item> items = new ArrayList<>();
  private final List<CorruptRange> unreadable = new ArrayList<>();
  private long baseIndex;
  private long baseTerm;

  LogFold(Iterable<LogEvent> events) {
    for (LogEvent event : events) {
      apply(event);
    }
  }

  private void apply(LogEvent event) {
    switch (event) {
      case LogEvent.Batch found -> {
        EntryBatch batch = found.batch();
        put(new Item(batch.firstIndex(), batch.term(), found.start(), batch));
      }
      case LogEvent.Lost lost -> put(new Item(lost.firstIndex(), lost.term(), lost.start(), null));
      case LogEvent.Truncate truncate -> {
        if (unreadable.isEmpty()) {
          removeFrom(truncate.firstIndex());
        }
      }
      case LogEvent.Install install -> {
        items.clear();
        unreadable.clear();
        base(install.index(), install.term());
      }
      case LogEvent.Base base -> {
        if (base.index() < baseIndex) {
          items.clear();
        }
        base(base.index(), base.term());
      }
      case LogEvent.Resume resume -> resume(resume.checkpoint(), resume.start());
      case LogEvent.Unknown range -> unreadable.add(range.range());
    }
  }

  private void put(Item item) {
    if (unreadable.isEmpty()) {
      removeFrom(item.firstIndex);
      items.add(item);
    }
  }

  private void removeFrom(long index) {
    while (!items.isEmpty() && lastOf(items.size() - 1) >= index) {
      items.removeLast();
    }
  }

  private void base(long index, long term) {
    baseIndex = index;
    baseTerm = term;
    int compacted = 0;
    while (compacted < items.size() && items.get(compacted).firstIndex <= index) {
      compacted++;
    }
    items.subList(0, compacted).clear();
  }

  private void resume(Checkpoint checkpoint, long start) {
    if (checkpoint.baseIndex() < baseIndex) {
      items.clear();
    }
    unreadable.removeIf(each -> each.end() <= checkpoint.neededFrom() || checkpoint.repairs(each));
    removeFrom(checkpoint.lastIndex() + 1);
    base(checkpoint.baseIndex(), checkpoint.baseTerm());
    if (unreadable.isEmpty() && end() < checkpoint.lastIndex() && !endsInHole()) {
      items.add(new Item(end() + 1, checkpoint.state().term(), start, null));
    }
  }

  private boolean endsInHole() {
    return !items.isEmpty() && items.getLast().batch == null;
  }

  private long end() {
    return items.isEmpty() ? baseIndex : lastOf(items.size() - 1);
  }

  /** The last entry of an item; for a corrupt batch at the end only its first entry is known. */
  private long lastOf(int at) {
    EntryBatch batch = items.get(at).batch;
    if (batch != null) {
      return batch.lastIndex();
    }
    return at + 1 < items.size() ? items.get(at + 1).firstIndex - 1 : items.get(at).firstIndex;
  }

  /**
   * The log of a group whose state is restored from a snapshot.
   *
   * @param snapshot the newest readable one; index 0 if there is none
   */
  RecoveredLog on(SnapshotMark snapshot) {
    if (snapshot.index() < baseIndex) {
      return new RecoveredLog(
          snapshot.index(), snapshot.term(), List.of(), true, List.copyOf(unreadable));
    }
    int covering = covering(snapshot.index());
    if (snapshot.index() > baseIndex) {
      if (!matches(covering, snapshot)) {
        // A snapshot from the leader that is newer than the log, or conflicts with it, replaces the
        // log.
        boolean inDoubt = !unreadable.isEmpty() || !isContiguous(baseIndex, 0, items.size());
        return new RecoveredLog(
            snapshot.index(), snapshot.term(), List.of(), inDoubt, List.copyOf(unreadable));
      }
      if (!isContiguous(baseIndex, 0, covering + 1)) {
        return intactPrefix(snapshot.index(), snapshot.term(), covering + 1);
      }
    }
    return intactPrefix(baseIndex, baseTerm, 0);
  }

  /**
   * Whether an item ends with the snapshot's last entry. For a corrupt batch at the end, an equal
   * term suffices.
   */
  private boolean matches(int at, SnapshotMark snapshot) {
    if (at < 0 || items.get(at).term != snapshot.term()) {
      return false;
    }
    boolean isLostAtEnd = items.get(at).batch == null && at == items.size() - 1;
    return isLostAtEnd || lastOf(at) == snapshot.index();
  }

  /** The last item that begins at or before {@code index}; -1 if there is none. */
  private int covering(long index) {
    int at = items.size() - 1;
    while (at >= 0 && items.get(at).firstIndex > index) {
      at--;
    }
    return at;
  }

  private RecoveredLog intactPrefix(long index, long term, int from) {
    List<LogEvent.Batch> batches = new ArrayList<>();
    long last = index;
    for (int i = from; i < items.size(); i++) {
      EntryBatch batch = items.get(i).batch;
      if (batch == null || batch.firstIndex() != last + 1) {
        break;
      }
      batches.add(new LogEvent.Batch(items.get(i).start, 0, batch));
      last = batch.lastIndex();
    }
    boolean inDoubt = !unreadable.isEmpty() || from + batches.size() < items.size();
    return new RecoveredLog(index, term, batches, inDoubt, List.copyOf(unreadable));
  }

  /** Whether the items of a range follow {@code index} without a gap. */
  private boolean isContiguous(long index, int from, int to) {
    long last = index;
    for (int i = from; i < to; i++) {
      EntryBatch batch = items.get(i).batch;
      if (batch == null || batch.firstIndex() != last + 1) {
        return false;
      }
      last = batch.lastIndex();
    }
    return true;
  }
}
