package io.quorate.raft.internal.storage;

import io.quorate.core.wal.LostRange;
import io.quorate.core.wal.WalRecord;
import io.quorate.raft.internal.codec.BatchCodec;
import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of one group, in log order, while the shared log is replayed during
 * recovery. It tracks the latest term and vote, and builds the events from which {@link LogFold}
 * reconstructs the group's log.
 */
final class GroupEvents {
  private final UnaryOperator<EntryBatch> withoutBytes;
  private final ArrayDeque<LogEvent> events = new ArrayDeque<>();

  private GroupState state = GroupState.NEW;
  private @Nullable SnapshotMark snapshot;
  private boolean known;

  /**
   * The position of a {@link Rewrite} whose checkpoint has not been read yet, or -1 if there is
   * none.
   */
  private long rewriteStart = -1;

  /** Whether the last readable state is known to be the latest one. */
  private boolean stateCurrent;

  /** Whether at least the latest term and vote are known. */
  private boolean voteKnown;

  /**
   * @param withoutBytes returns a batch of the same size that does not keep the commands in memory
   */
  GroupEvents(UnaryOperator<EntryBatch> withoutBytes) {
    this.withoutBytes = withoutBytes;
  }

  /**
   * Adds a record of the group.
   *
   * @throws CodecException if the record is not in a format that this release supports
   */
  void addRecord(WalRecord found) {
    known = true;
    ByteBuffer payload = ByteBuffer.wrap(found.payload());
    switch (found.type()) {
      case StoreRecords.STATE -> {
        if (rewriteStart < 0) {
          setState(StoreRecords.state(found.word0(), found.word1(), payload));
        }
      }
      case StoreRecords.BATCH -> {
        EntryBatch batch = withoutBytes.apply(BatchCodec.decodeWhole(payload));
        events.add(new LogEvent.Batch(found.start(), found.end(), batch));
      }
      case StoreRecords.TRUNCATE ->
          truncate(found.start(), found.end(), found.word0(), found.word1());
      case StoreRecords.SNAPSHOT -> {
        snapshot = StoreRecords.snapshot(found.word0(), found.word1(), payload);
        install(found.start(), found.end(), found.word1(), found.word0());
      }
      case StoreRecords.CHECKPOINT -> {
        Checkpoint checkpoint = StoreRecords.checkpoint(found.word0(), found.word1(), payload);
        resume(found.start(), found.end(), checkpoint);
      }
      default -> throw new CodecException("log record type", found.type(), "1..6");
    }
  }

  private void truncate(long start, long end, long kind, long firstIndex) {
    if (kind == StoreRecords.REWRITE) {
      rewriteStart = start;
    } else {
      events.add(new LogEvent.Truncate(start, end, firstIndex));
    }
  }

  /**
   * Discards the copies made by an unfinished rewrite. The original batches are still in the log.
   */
  void abandonRewrite() {
    while (rewriteStart >= 0 && !events.isEmpty() && events.getLast().start() > rewriteStart) {
      events.removeLast();
    }
    rewriteStart = -1;
  }

  private void setState(GroupState found) {
    state = found;
    stateCurrent = true;
    voteKnown = true;
  }

  private void install(long start, long end, long index, long term) {
    events.clear();
    events.add(new LogEvent.Install(start, end, index, term));
  }

  private void resume(long start, long end, Checkpoint checkpoint) {
    if (checkpoint.neededFrom() < rewriteStart) {
      abandonRewrite();
    }
    rewriteStart = -1;
    setState(checkpoint.state());
    snapshot = checkpoint.snapshot();
    while (!events.isEmpty() && events.getFirst().end() <= checkpoint.neededFrom()) {
      events.removeFirst();
    }
    events.add(new LogEvent.Resume(start, end, checkpoint));
  }

  /** Adds a record whose payload is corrupt: only its type and header words are known. */
  void addCorruptRecord(LostRange.Name name) {
    known = true;
    long start = name.start();
    long end = name.end();
    if (rewriteStart >= 0 && name.type() == StoreRecords.CHECKPOINT) {
      // Only this checkpoint recorded whether the rewrite had copied all batches.
      addUnreadableRange(start, end);
      return;
    }
    switch (name.type()) {
      case StoreRecords.STATE -> {
        state = state.latest(new GroupState(name.word0(), name.word1(), 0, false, false));
        stateCurrent = false;
      }
      case StoreRecords.BATCH ->
          events.add(new LogEvent.Lost(start, end, name.word0(), name.word1()));
      case StoreRecords.TRUNCATE -> truncate(start, end, name.word0(), name.word1());
      case StoreRecords.SNAPSHOT -> install(start, end, name.word1(), name.word0());
      case StoreRecords.CHECKPOINT ->
          // A checkpoint repeats the latest state, whose own record may be deleted or still be
          // readable.
          events.add(new LogEvent.Base(start, end, name.word1(), name.word0()));
      default -> addUnreadableRange(start, end);
    }
  }

  /** Adds an unreadable range, which may have held any records of the group. */
  void addUnreadableRange(long start, long end) {
    rewriteStart = -1;
    events.add(new LogEvent.Unknown(start, end));
    stateCurrent = false;
    voteKnown = false;
  }

  /** Whether the log has any record of the group. */
  boolean isKnown() {
    return known;
  }

  GroupState state() {
    return state;
  }

  /** Whether the state is known to be the last one that was written to the log. */
  boolean isStateCurrent() {
    return stateCurrent;
  }

  /** Whether term and vote are known to be the last ones that were written to the log. */
  boolean isVoteKnown() {
    return voteKnown;
  }

  /** The latest snapshot in the log's records. */
  @Nullable SnapshotMark snapshot() {
    return snapshot;
  }

  Iterable<LogEvent> events() {
    return events;
  }

  /** The oldest log position that the group needs. */
  long neededFrom() {
    return events.isEmpty() ? Long.MAX_VALUE : events.getFirst().start();
  }
}
