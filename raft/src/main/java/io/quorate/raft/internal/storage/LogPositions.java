package io.quorate.raft.internal.storage;

import io.quorate.raft.log.EntryBatch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The position of each of a group's batches in the shared log, and a cache of the latest batches.
 *
 * <p>Memory: 28 to 32 bytes a batch, and the cached batches. Guarded by the group's lock.
 */
final class LogPositions {
  /**
   * Batches up to {@link #settledIndex} are evicted once the cache exceeds its limit divided by
   * this number. The remainder is enough for a follower to catch up after a short outage.
   */
  private static final int SETTLED_CACHE_DIVISOR = 16;

  private final long cacheBytesMax;

  private long baseIndex;
  private long baseTerm;
  private long lastIndex;

  /**
   * Parallel arrays that hold, at {@code from + i}, the first index, the term and the log position
   * of batch i.
   */
  private long[] firstIndexes = new long[16];

  private long[] terms = new long[16];
  private long[] starts = new long[16];

  /** The cached batches, which are always the last ones; null for the others. */
  private @Nullable EntryBatch[] batches = new EntryBatch[16];

  private int from;
  private int count;

  /** The first slot that is cached. */
  private int cachedFrom;

  private long cachedBytes;

  /** The index up to which batches are applied and replicated, and therefore rarely read again. */
  private long settledIndex;

  LogPositions(long baseIndex, long baseTerm, long cacheBytesMax) {
    this.cacheBytesMax = cacheBytesMax;
    resetTo(baseIndex, baseTerm);
  }

  long baseIndex() {
    return baseIndex;
  }

  long baseTerm() {
    return baseTerm;
  }

  long lastIndex() {
    return lastIndex;
  }

  /** The position of the oldest batch; {@link Long#MAX_VALUE} if there is none. */
  long neededFrom() {
    return count == 0 ? Long.MAX_VALUE : starts[from];
  }

  /** Adds a batch that was found on disk. */
  void restore(long firstIndex, long term, long start, long lastIndex) {
    add(firstIndex, term, start, lastIndex);
    cachedFrom = from + count;
  }

  /** Adds a batch that is being written. */
  void append(EntryBatch batch, long start, long durablePosition) {
    add(batch.firstIndex(), batch.term(), start, batch.lastIndex());
    batches[from + count - 1] = batch;
    cachedBytes += batch.sizeBytes();
    evict(durablePosition);
  }

  private void add(long firstIndex, long term, long start, long last) {
    if (from + count == firstIndexes.length) {
      growOrShift();
    }
    int at = from + count;
    firstIndexes[at] = firstIndex;
    terms[at] = term;
    starts[at] = start;
    count++;
    lastIndex = last;
  }

  /**
   * Records that the batches up to {@code index} are applied and that every responsive node has
   * them, so that they can be evicted early.
   */
  void settled(long index, long durablePosition) {
    if (index > settledIndex) {
      settledIndex = index;
      evict(durablePosition);
    }
  }

  /** Evicts the oldest batches from the cache while it is too large, but only durable ones. */
  private void evict(long durablePosition) {
    while (cachedBytes > cacheBytesMax / (isSettled(cachedFrom) ? SETTLED_CACHE_DIVISOR : 1)
        && cachedFrom < from + count - 1
        && starts[cachedFrom + 1] <= durablePosition) {
      uncache(cachedFrom);
      cachedFrom++;
    }
  }

  private boolean isSettled(int slot) {
    return slot < from + count && last(slot) <= settledIndex;
  }

  private void uncache(int slot) {
    EntryBatch batch = batches[slot];
    if (batch != null) {
      cachedBytes -= batch.sizeBytes();
      batches[slot] = null;
    }
  }

  /** Whether a batch begins at {@code index}. */
  boolean beginsAt(long index) {
    return index > baseIndex && index <= lastIndex && firstIndexes[slot(index)] == index;
  }

  /** Whether a batch, or the compacted part, ends at {@code index}. */
  boolean endsAt(long index) {
    return index == baseIndex || index == lastIndex || beginsAt(index + 1);
  }

  /** Removes the batches from the one that begins at {@code first} on. */
  void truncateFrom(long first) {
    int slot = slot(first);
    for (int i = from + count - 1; i >= slot; i--) {
      uncache(i);
    }
    count = slot - from;
    cachedFrom = Math.min(cachedFrom, slot);
    lastIndex = first - 1;
  }

  /** Removes the batches that end at or before {@code index}. */
  void compactTo(long index) {
    while (count > 0 && last(from) <= index) {
      baseIndex = last(from);
      baseTerm = terms[from];
      uncache(from);
      from++;
      count--;
    }
    cachedFrom = Math.max(cachedFrom, from);
  }

  /** Removes all batches. */
  void resetTo(long index, long term) {
    for (int i = from; i < from + count; i++) {
      uncache(i);
    }
    from = 0;
    count = 0;
    cachedFrom = 0;
    baseIndex = index;
    baseTerm = term;
    lastIndex = index;
  }

  /** The batches from the one that begins at {@code first} to the one that ends at {@code last}. */
  EntryRange.Part[] parts(long first, long last) {
    int begin = slot(first);
    int end = slot(last) + 1;
    EntryRange.Part[] parts = new EntryRange.Part[end - begin];
    for (int i = begin; i < end; i++) {
      parts[i - begin] = new EntryRange.Part(firstIndexes[i], terms[i], starts[i], batches[i]);
    }
    return parts;
  }

  EntryRange.Part[] parts() {
    return count == 0 ? new EntryRange.Part[0] : parts(baseIndex + 1, lastIndex);
  }

  /** Updates the positions of all batches after a {@link Rewrite}. */
  void moveTo(long[] positions) {
    System.arraycopy(positions, 0, starts, from, count);
  }

  /** The last entry of the batches that start before a position. */
  long lastBefore(long position) {
    int found = Arrays.binarySearch(starts, from, from + count, position);
    int slot = found >= 0 ? found : -found - 1;
    return slot == from + count ? lastIndex : firstIndexes[slot] - 1;
  }

  long cachedBytes() {
    return cachedBytes;
  }

  private long last(int slot) {
    return slot == from + count - 1 ? lastIndex : firstIndexes[slot + 1] - 1;
  }

  private int slot(long index) {
    int end = from + count;
    if (firstIndexes[end - 1] <= index) {
      return end - 1;
    }
    int found = Arrays.binarySearch(firstIndexes, from, end, index);
    return found >= 0 ? found : -found - 2;
  }

  private void growOrShift() {
    int size = count > firstIndexes.length / 2 ? firstIndexes.length * 2 : firstIndexes.length;
    firstIndexes = moved(firstIndexes, size);
    terms = moved(terms, size);
    starts = moved(starts, size);
    @Nullable EntryBatch[] moved = new EntryBatch[size];
    System.arraycopy(batches, from, moved, 0, count);
    batches = moved;
    cachedFrom -= from;
    from = 0;
  }

  private long[] moved(long[] old, int size) {
    long[] moved = new long[size];
    System.arraycopy(old, from, moved, 0, count);
    return moved;
  }
}
