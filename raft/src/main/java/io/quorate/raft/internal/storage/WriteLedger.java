package io.quorate.raft.internal.storage;

import java.util.Arrays;

/**
 * Tracks the writes that are not yet durable, each with the log position and the slot sequence
 * number that it depends on. Implemented as a ring buffer and used only by the group's thread.
 *
 * <p>Invariant: write numbers strictly increase, and positions and sequence numbers never decrease.
 */
final class WriteLedger {
  private long[] writes = new long[64];
  private long[] positions = new long[64];
  private long[] sequences = new long[64];
  private int from;
  private int count;
  private long lastWrite;
  private long persisted;

  /** Throws unless {@code write} is higher than the number of the previous write. */
  void requireNext(long write) {
    if (write <= lastWrite) {
      throw new IllegalArgumentException(
          "write: %d (expected: > %d, the one before)".formatted(write, lastWrite));
    }
  }

  /**
   * Adds a write: it is durable once the log is durable up to {@code position} and the slots up to
   * {@code sequence}.
   */
  void add(long write, long position, long sequence) {
    if (count == writes.length) {
      grow();
    }
    int at = (from + count) & (writes.length - 1);
    writes[at] = write;
    positions[at] = position;
    sequences[at] = sequence;
    count++;
    lastWrite = write;
  }

  /** Returns the highest write number up to which all writes are durable. */
  long persistedUpTo(long durablePosition, long durableSequence) {
    while (count > 0 && positions[from] <= durablePosition && sequences[from] <= durableSequence) {
      persisted = writes[from];
      from = (from + 1) & (writes.length - 1);
      count--;
    }
    return persisted;
  }

  private void grow() {
    int length = writes.length;
    writes = unrolled(writes, length);
    positions = unrolled(positions, length);
    sequences = unrolled(sequences, length);
    from = 0;
  }

  private long[] unrolled(long[] ring, int length) {
    long[] larger = Arrays.copyOf(Arrays.copyOfRange(ring, from, length), 2 * length);
    System.arraycopy(ring, 0, larger, length - from, from);
    return larger;
  }
}
