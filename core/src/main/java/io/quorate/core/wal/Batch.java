package io.quorate.core.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encoded records that wait to be written and fsynced together. */
final class Batch {
  private static final int BYTES_INITIAL = 256 << 10;

  /** A segment rollover: the records from offset {@code at} onwards belong to {@code segment}. */
  record Roll(int at, Segment segment) {}

  private final int bytesMax;
  private ByteBuffer bytes;
  private int used;
  private long start;
  private long openedNanos;
  private boolean flushRequested;
  private final List<Roll> rolls = new ArrayList<>(2);

  Batch(int bytesMax) {
    this.bytesMax = bytesMax;
    this.bytes = ByteBuffer.allocateDirect(Math.min(BYTES_INITIAL, bytesMax));
  }

  /** Empties the batch, whose first record will have the position {@code start}. */
  void reset(long start) {
    this.start = start;
    used = 0;
    flushRequested = false;
    rolls.clear();
  }

  /** Grows the buffer if necessary, so that {@code length} more bytes fit. */
  void ensure(int length) {
    int needed = used + length;
    if (needed > bytes.capacity()) {
      int capacity = Math.clamp(2L * bytes.capacity(), needed, Math.max(needed, bytesMax));
      ByteBuffer larger = ByteBuffer.allocateDirect(capacity);
      larger.put(0, bytes, 0, used);
      bytes = larger;
    }
  }

  /** Adds the next {@code length} bytes of the buffer, which are already encoded, to the batch. */
  void commit(int length, long nowNanos) {
    if (used == 0) {
      openedNanos = nowNanos;
    }
    used += length;
  }

  void roll(Segment segment) {
    rolls.add(new Roll(used, segment));
  }

  void requestFlush() {
    flushRequested = true;
  }

  boolean isFlushRequested() {
    return flushRequested;
  }

  boolean isEmpty() {
    return used == 0;
  }

  int used() {
    return used;
  }

  /** Returns the position of the first byte. Earlier batches are durable or being written. */
  long start() {
    return start;
  }

  /** Returns the position after the last byte. */
  long end() {
    return start + used;
  }

  long openedNanos() {
    return openedNanos;
  }

  List<Roll> rolls() {
    return rolls;
  }

  ByteBuffer bytes() {
    return bytes;
  }

  /**
   * Returns the position up to which the log will be durable by the time the next record of this
   * batch is written. This is known in advance, because the writer fsyncs the previous batch and
   * the previous segment first.
   */
  long provenPosition() {
    return rolls.isEmpty() ? start : rolls.getLast().segment().first();
  }
}
