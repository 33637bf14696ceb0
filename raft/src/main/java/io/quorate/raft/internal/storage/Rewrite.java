package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Room;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.raft.internal.codec.BatchCodec;
import io.quorate.raft.log.EntryBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Copies a group's batches to the end of the shared log, so that an idle group does not prevent old
 * segments from being deleted. A rewrite appends these records:
 *
 * <pre>
 *   TRUNCATE after the last entry, word0 REWRITE | STATE in doubt | BATCH ... | CHECKPOINT
 * </pre>
 *
 * <p>The checkpoint is the commit point. Recovery uses the copies only if the checkpoint names the
 * first of them as the oldest record that the group needs. Otherwise it ignores the records of the
 * rewrite and uses the original batches, so a crash during a rewrite loses no entries. A release
 * that does not support rewrites reads a finished one correctly, but interprets an unfinished one
 * as a truncated log. The STATE record marks that log as in doubt, which prevents the node from
 * voting for a candidate that lacks committed entries.
 */
record Rewrite(RaftStore store, int group, LogPositions positions, Room room) {
  /** Batches that start within this many bytes of log are read together. */
  private static final int READ_BYTES = 1 << 20;

  /**
   * Performs the rewrite. The caller must hold the group's lock.
   *
   * @param checkpoint writes a checkpoint and returns the position after it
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

  /**
   * Ends the rewrite with a durable checkpoint, even if copying failed. Without the checkpoint,
   * recovery would mistake the group's later writes for copies and discard them, so the store must
   * stop accepting writes if the checkpoint cannot be written.
   */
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

  /** Appends a record and returns its start position. */
  private long append(int type, long word0, long word1, ByteBuffer payload) {
    return store.append(type, group, word0, word1, payload, room)
        - WriteAheadLog.encodedBytes(payload.remaining());
  }
}
