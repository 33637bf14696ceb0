package io.quorate.raft.log;

import static java.util.Objects.requireNonNull;

import io.quorate.raft.membership.Membership;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The in-memory metadata of a log: the first index, term and size of each batch, and the
 * configurations that the log contains. The payloads are held by the store.
 *
 * <pre>
 *   1 ...... baseIndex | baseIndex+1 ............ lastIndex
 *   compacted | batches, each of one term; terms never decrease
 * </pre>
 *
 * <p>Memory: 24 bytes a batch. Not thread-safe.
 */
public final class LogIndex {

  /** A configuration and its index; index 0 for the one the log began with. */
  private record IndexedMembership(long index, Membership membership) {}

  private long baseIndex;
  private long baseTerm;
  private IndexedMembership baseMembership;

  /**
   * Parallel arrays that hold, for batch i at {@code from + i}, its first index, its term and the
   * cumulative size up to its end.
   */
  private long[] firsts = new long[16];

  private long[] terms = new long[16];
  private long[] ends = new long[16];
  private int from;
  private int count;

  /** The configurations after the base index, in ascending order. */
  private final List<IndexedMembership> memberships = new ArrayList<>();

  private long lastIndex;

  /** The total size of the compacted batches. */
  private long compactedBytes;

  /**
   * An empty log, of which the entries up to {@code baseIndex} were compacted.
   *
   * @param baseIndex the last compacted entry; 0 if there is none
   * @param baseTerm its term
   * @param snapshot the latest snapshot; covers at least {@code baseIndex}
   */
  public LogIndex(long baseIndex, long baseTerm, SnapshotMark snapshot) {
    if (baseIndex < 0 || baseIndex > snapshot.index()) {
      throw new IllegalArgumentException(
          "baseIndex: %d (expected: 0..%d, the snapshot's index)"
              .formatted(baseIndex, snapshot.index()));
    }
    this.baseIndex = baseIndex;
    this.baseTerm = baseTerm;
    lastIndex = baseIndex;
    // Configurations between the base and the snapshot may be in the log; they are committed, so
    // the log is never truncated to before them.
    baseMembership = new IndexedMembership(baseIndex, snapshot.membership());
  }

  /** The last compacted entry; 0 if there is none. */
  public long baseIndex() {
    return baseIndex;
  }

  /** The term of the last compacted entry. */
  public long baseTerm() {
    return baseTerm;
  }

  /** The last entry of the log. */
  public long lastIndex() {
    return lastIndex;
  }

  /** The term of the last entry of the log. */
  public long lastTerm() {
    return count == 0 ? baseTerm : terms[from + count - 1];
  }

  /** The number of batches in the log. */
  public int batches() {
    return count;
  }

  /** Returns the latest configuration in the log, whether or not it is committed. */
  public Membership membership() {
    return latest().membership;
  }

  /** The index of the last configuration. */
  public long membershipIndex() {
    return latest().index;
  }

  /** The membership as of the entry {@code index}, which is not before the base. */
  public Membership membershipAt(long index) {
    for (int i = memberships.size() - 1; i >= 0; i--) {
      if (memberships.get(i).index <= index) {
        return memberships.get(i).membership;
      }
    }
    return baseMembership.membership;
  }

  private IndexedMembership latest() {
    return memberships.isEmpty() ? baseMembership : memberships.getLast();
  }

  /** Whether the term of {@code index} is known: it is the base, or in the log. */
  public boolean knows(long index) {
    return index >= baseIndex && index <= lastIndex;
  }

  /**
   * The term of an entry.
   *
   * @throws IllegalArgumentException if it is not known
   */
  public long term(long index) {
    if (!knows(index)) {
      throw new IllegalArgumentException(
          "index: %d (expected: %d..%d)".formatted(index, baseIndex, lastIndex));
    }
    return index == baseIndex ? baseTerm : terms[slot(index)];
  }

  /** Returns whether the entry at {@code index} is known and has the given term. */
  public boolean matches(long index, long term) {
    return knows(index) && term(index) == term;
  }

  /** The first index of the batch that holds {@code index}, which is in the log. */
  public long batchFirst(long index) {
    return firsts[slot(index)];
  }

  /**
   * Returns the last index of the batch that holds {@code index}, or the base index if that entry
   * is compacted.
   */
  public long batchLast(long index) {
    if (index <= baseIndex) {
      return baseIndex;
    }
    return last(slot(index));
  }

  /**
   * The last entry of as many whole batches as fit. The first batch always counts as fitting.
   *
   * @param first the first index of a batch
   * @param bytesMax the size limit of the batches together
   */
  public long lastWithin(long first, long bytesMax) {
    int slot = slot(first);
    long before = start(slot);
    int low = slot;
    int high = from + count - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (ends[middle] - before <= bytesMax) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return last(low);
  }

  /**
   * Returns the first index of the longest suffix of whole batches that fits into {@code bytesMax},
   * or {@code lastIndex() + 1} if not even the last batch fits.
   */
  public long firstOfTail(long bytesMax) {
    long limit = compactedBytes + bytes() - bytesMax;
    int low = from;
    int high = from + count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (start(middle) >= limit) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low == from + count ? lastIndex + 1 : firsts[low];
  }

  /**
   * The size in bytes of the batches from the one that begins at {@code first} to the one that ends
   * at {@code last}.
   */
  public long bytes(long first, long last) {
    return first > last ? 0 : ends[slot(last)] - start(slot(first));
  }

  /** The size of all batches in the log, in bytes. */
  public long bytes() {
    return count == 0 ? 0 : ends[from + count - 1] - compactedBytes;
  }

  /**
   * The last entry, at most {@code index}, whose term is at most {@code term}: the last one that
   * can match another log's entry of that index and term. The base if there is none.
   */
  public long lastNotAbove(long index, long term) {
    long at = Math.min(index, lastIndex);
    if (at <= baseIndex || term(at) <= term) {
      return Math.max(at, baseIndex);
    }
    int low = from - 1;
    int high = slot(at) - 1;
    while (low < high) {
      int middle = (low + high + 1) >> 1;
      if (terms[middle] <= term) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low < from ? baseIndex : last(low);
  }

  /** Adds a batch at the end. */
  public void append(EntryBatch batch) {
    requireNonNull(batch, "batch");
    if (batch.firstIndex() != lastIndex + 1 || batch.term() < lastTerm()) {
      throw new IllegalArgumentException(
          "batch: index %d, term %d (expected: index %d, term >= %d)"
              .formatted(batch.firstIndex(), batch.term(), lastIndex + 1, lastTerm()));
    }
    if (from + count == firsts.length) {
      ensureCapacity();
    }
    int at = from + count;
    firsts[at] = batch.firstIndex();
    terms[at] = batch.term();
    ends[at] = (count == 0 ? compactedBytes : ends[at - 1]) + batch.sizeBytes();
    count++;
    lastIndex = batch.lastIndex();
    if (batch.payload() instanceof Payload.Configuration configuration) {
      memberships.add(new IndexedMembership(batch.firstIndex(), configuration.membership()));
    }
  }

  /** Truncates the log, from the batch that begins at {@code first} on. */
  public void truncateFrom(long first) {
    int slot = slot(first);
    if (firsts[slot] != first) {
      throw new IllegalArgumentException(
          "first: %d (expected: where a batch begins, %d)".formatted(first, firsts[slot]));
    }
    count = slot - from;
    lastIndex = first - 1;
    while (!memberships.isEmpty() && memberships.getLast().index >= first) {
      memberships.removeLast();
    }
  }

  /**
   * Compacts the log: removes the batches that end at or before {@code index}.
   *
   * @return the new base: the last compacted entry
   */
  public long compactTo(long index) {
    int removed = 0;
    while (removed < count && last(from + removed) <= index) {
      removed++;
    }
    if (removed > 0) {
      int lastRemoved = from + removed - 1;
      baseIndex = last(lastRemoved);
      baseTerm = terms[lastRemoved];
      compactedBytes = ends[lastRemoved];
      from += removed;
      count -= removed;
      while (!memberships.isEmpty() && memberships.getFirst().index <= baseIndex) {
        baseMembership = memberships.removeFirst();
      }
    }
    return baseIndex;
  }

  /** Replaces the whole log by a snapshot. */
  public void resetTo(SnapshotMark snapshot) {
    from = 0;
    count = 0;
    memberships.clear();
    baseIndex = snapshot.index();
    baseTerm = snapshot.term();
    baseMembership = new IndexedMembership(snapshot.index(), snapshot.membership());
    lastIndex = baseIndex;
    compactedBytes = 0;
  }

  private long start(int slot) {
    return slot == from ? compactedBytes : ends[slot - 1];
  }

  private long last(int slot) {
    return slot == from + count - 1 ? lastIndex : firsts[slot + 1] - 1;
  }

  /** The array slot of the batch that holds {@code index}. */
  private int slot(long index) {
    if (index <= baseIndex || index > lastIndex) {
      throw new IllegalArgumentException(
          "index: %d (expected: %d..%d)".formatted(index, baseIndex + 1, lastIndex));
    }
    int end = from + count;
    // Most lookups are for the end of the log.
    if (firsts[end - 1] <= index) {
      return end - 1;
    }
    int found = Arrays.binarySearch(firsts, from, end, index);
    return found >= 0 ? found : -found - 2;
  }

  private void ensureCapacity() {
    int size = count > firsts.length / 2 ? firsts.length * 2 : firsts.length;
    firsts = moved(firsts, size);
    terms = moved(terms, size);
    ends = moved(ends, size);
    from = 0;
  }

  private long[] moved(long[] old, int size) {
    long[] moved = new long[size];
    System.arraycopy(old, from, moved, 0, count);
    return moved;
  }
}
