package io.quorate.raftsim.internal.disk;

import io.quorate.raft.log.EntryBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An in-memory Raft log: consecutive batches that follow a compacted prefix. Not thread-safe. */
public final class StoredLog {
  private long baseIndex;
  private long baseTerm;
  private final ArrayList<EntryBatch> batches = new ArrayList<>();

  /** The last compacted entry; 0 if there is none. */
  public long baseIndex() {
    return baseIndex;
  }

  /** The term of the last compacted entry. */
  public long baseTerm() {
    return baseTerm;
  }

  /** The index of the last entry. */
  public long lastIndex() {
    return batches.isEmpty() ? baseIndex : batches.getLast().lastIndex();
  }

  /** The term of the last entry. */
  public long lastTerm() {
    return batches.isEmpty() ? baseTerm : batches.getLast().term();
  }

  /** The term of an entry; -1 if it is not known. */
  public long term(long index) {
    if (index == baseIndex) {
      return baseTerm;
    }
    EntryBatch batch = batchOf(index);
    return batch == null ? -1 : batch.term();
  }

  /** The batch that contains an entry; null if there is none. */
  public @Nullable EntryBatch batchOf(long index) {
    return index <= baseIndex || index > lastIndex() ? null : batches.get(slot(index));
  }

  private int slot(long index) {
    int low = 0;
    int high = batches.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (batches.get(middle).firstIndex() <= index) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** Adds a batch, which follows the last one. */
  public void append(EntryBatch batch) {
    if (batch.firstIndex() != lastIndex() + 1) {
      throw new IllegalStateException(
          "cannot append a batch at index %d, because the log's next index is %d"
              .formatted(batch.firstIndex(), lastIndex() + 1));
    }
    batches.add(batch);
  }

  /** Removes the batches from {@code firstIndex} on. */
  public void truncateFrom(long firstIndex) {
    while (!batches.isEmpty() && batches.getLast().lastIndex() >= firstIndex) {
      batches.removeLast();
    }
  }

  /** Removes the batches that end at or before an entry. */
  public void compactTo(long index) {
    int compacted = 0;
    while (compacted < batches.size() && batches.get(compacted).lastIndex() <= index) {
      baseIndex = batches.get(compacted).lastIndex();
      baseTerm = batches.get(compacted).term();
      compacted++;
    }
    batches.subList(0, compacted).clear();
  }

  /** Removes all batches; the log continues after {@code index}. */
  public void resetTo(long index, long term) {
    batches.clear();
    baseIndex = index;
    baseTerm = term;
  }

  /** The batches of a range; null if one of them is missing. */
  public @Nullable List<EntryBatch> range(long firstIndex, long lastIndex) {
    EntryBatch first = batchOf(firstIndex);
    EntryBatch last = batchOf(lastIndex);
    if (first == null || last == null || firstIndex > lastIndex) {
      return null;
    }
    return List.copyOf(batches.subList(slot(firstIndex), slot(lastIndex) + 1));
  }

  /** All batches. */
  public List<EntryBatch> all() {
    return List.copyOf(batches);
  }

  /** Returns an independent copy. */
  public StoredLog copy() {
    StoredLog copy = new StoredLog();
    copy.baseIndex = baseIndex;
    copy.baseTerm = baseTerm;
    copy.batches.addAll(batches);
    return copy;
  }
}
