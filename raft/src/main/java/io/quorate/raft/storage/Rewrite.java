package io.quorate.raft.storage;

import io.quorate.core.wal.Room;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.codec.BatchCodec;
import io.quorate.raft.log.EntryBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Writes a group's batches again at the end of the log, so that the segments before can be deleted.
 *
 * <pre>
 *   TRUNCATE after the last entry, word0 REWRITE | STATE in doubt | BATCH ... | CHECKPOINT
 * </pre>
 *
 * <p>The copies count if the checkpoint names the first of them as the oldest record that is
 * needed; otherwise all from the TRUNCATE on is ignored. An earlier release reads a finished
 * rewrite alike. It takes an unfinished one for a shorter log, and the STATE keeps it from voting
 * with that.
 */
record Rewrite(RaftStore store, int group, LogPositions positions, Room room) {
  /** Batches are read together while they lie within so many bytes. */
  private static final int READ_BYTES = 1 << 20;

  /**
   * The caller holds the group's lock.
   *
   * @param checkpoint writes one, and returns the position after it
   */
  void run(GroupState state, LongSupplier checkpoint) {
    EntryRange.Part[] parts = positions.parts();
    if (parts.length == 0) {
      return;
    }
    append(
        StoreRecords.TRUNCATE,
        StoreRecords.REWRITE,
        positions.lastIndex() + 1,
        StoreRecords.version());
    try {
      append(
          StoreRecords.STATE,
          state.term(),
          state.vote(),
          StoreRecords.state(state.logInDoubt(true)));
      positions.moveTo(copy(parts));
    } finally {
      end(checkpoint);
    }
  }

  /** Without a checkpoint, later writes would be taken for copies: there must be none. */
  private void end(LongSupplier checkpoint) {
    try {
      store.wal().awaitDurable(checkpoint.getAsLong());
    } catch (RuntimeException e) {
      throw store.fail(e);
    }
  }

  private long[] copy(EntryRange.Part[] parts) {
    long[] starts = new long[parts.length];
    int at = 0;
    while (at < parts.length) {
      int end = at + 1;
      while (end < parts.length && parts[end].start() - parts[at].start() < READ_BYTES) {
        end++;
      }
      for (EntryBatch batch :
          new EntryRange(
                  store.wal(), group, positions.lastIndex(), Arrays.copyOfRange(parts, at, end))
              .read()) {
        ByteBuffer bytes = ByteBuffer.allocate(BatchCodec.encodedBytes(batch));
        BatchCodec.encode(batch, bytes);
        starts[at++] = append(StoreRecords.BATCH, batch.term(), batch.firstIndex(), bytes.flip());
      }
    }
    return starts;
  }

  /** Returns where the record starts. */
  private long append(int type, long word0, long word1, ByteBuffer payload) {
    return store.append(type, group, word0, word1, payload, room)
        - WriteAheadLog.encodedBytes(payload.remaining());
  }
}
