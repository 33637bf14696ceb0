package io.quorate.raft.storage;

import io.quorate.raft.log.EntryBatch;

/** The effect of a log record, or of an unreadable part of the log, on a group. */
sealed interface LogEvent {

  /** The position where it starts in the shared log. */
  long start();

  /** The position where it ends. */
  long end();

  /** A batch; of its commands only the size is kept. */
  record Batch(long start, long end, EntryBatch batch) implements LogEvent {}

  /** A batch whose payload is corrupt. */
  record Lost(long start, long end, long term, long firstIndex) implements LogEvent {}

  /** The log was truncated, from {@code firstIndex} on. */
  record Truncate(long start, long end, long firstIndex) implements LogEvent {}

  /** A snapshot replaced the whole log. */
  record Install(long start, long end, long index, long term) implements LogEvent {}

  /** The log begins after {@code index}; from a checkpoint whose payload is corrupt. */
  record Base(long start, long end, long index, long term) implements LogEvent {}

  /** A checkpoint. */
  record Resume(long start, long end, Checkpoint checkpoint) implements LogEvent {}

  /** An unreadable range, which may have held any records of any group. */
  record Unknown(long start, long end) implements LogEvent {
    Checkpoint.CorruptRange range() {
      return new Checkpoint.CorruptRange(start, end);
    }
  }
}
