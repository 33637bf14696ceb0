package io.quorate.raft.internal.storage;

import io.quorate.raft.log.EntryBatch;

/** The effect of a log record, or of an unreadable part of the log, on a group. */
sealed interface LogEvent {

  /** Returns the position in the shared log at which the record or range starts. */
  long start();

  /** Returns the position in the shared log at which the record or range ends. */
  long end();

  /** A batch of entries. To save memory, only the size of its commands is kept. */
  record Batch(long start, long end, EntryBatch batch) implements LogEvent {}

  /** A batch whose payload is corrupt. */
  record Lost(long start, long end, long term, long firstIndex) implements LogEvent {}

  /** The log was truncated, from {@code firstIndex} on. */
  record Truncate(long start, long end, long firstIndex) implements LogEvent {}

  /** A snapshot replaced the whole log. */
  record Install(long start, long end, long index, long term) implements LogEvent {}

  /**
   * A checkpoint whose payload is corrupt. Its header still shows that the log was compacted up to
   * {@code index}.
   */
  record Base(long start, long end, long index, long term) implements LogEvent {}

  /** An intact checkpoint, which holds the group's complete state except for its batches. */
  record Resume(long start, long end, Checkpoint checkpoint) implements LogEvent {}

  /** An unreadable range, which may have held any records of any group. */
  record Unknown(long start, long end) implements LogEvent {
    Checkpoint.CorruptRange range() {
      return new Checkpoint.CorruptRange(start, end);
    }
  }
}
