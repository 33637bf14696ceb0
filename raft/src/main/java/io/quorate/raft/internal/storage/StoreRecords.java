package io.quorate.raft.internal.storage;

import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.internal.codec.MembershipCodec;
import io.quorate.raft.internal.storage.Checkpoint.CorruptRange;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the store's records in the write-ahead log. The stream number of a record is
 * the id of its group. Version 1:
 *
 * <pre>
 *   type           word0       word1         payload
 *   1 STORE        magic       version       version
 *   2 STATE        term        vote          version, flags, boot
 *   3 BATCH        term        first index   as BatchCodec
 *   4 TRUNCATE     0           first index   version
 *   5 SNAPSHOT     term        index         version, membership
 *   6 CHECKPOINT   base term   base index    version, flags, boot, term, vote, needed from,
 *                                            snapshot index and term, last index,
 *                                            repaired: count, start and end each; membership
 * </pre>
 *
 * <p>The words are in the record's header and can be read even if the payload is corrupt. So a
 * truncation or a snapshot still takes effect, a vote is still known, and the index of a corrupt
 * batch is known.
 *
 * <p>No payload is empty: an unreadable range smaller than {@link #BYTES_MIN} held none of these
 * records.
 */
final class StoreRecords {
  static final int VERSION = 1;
  static final long MAGIC = 0x71756f7261667431L;

  static final int STORE = 1;
  static final int STATE = 2;
  static final int BATCH = 3;
  static final int TRUNCATE = 4;
  static final int SNAPSHOT = 5;
  static final int CHECKPOINT = 6;

  /** The value of word0 that marks a TRUNCATE record as the start of a {@link Rewrite}. */
  static final long REWRITE = 1;

  /** The size of the smallest record in the log. */
  static final int BYTES_MIN = io.quorate.core.wal.WriteAheadLog.encodedBytes(1);

  private static final int STATE_BYTES = 2 + Long.BYTES;
  private static final int CHECKPOINT_BYTES = 2 + 7 * Long.BYTES + Integer.BYTES;

  private StoreRecords() {}

  static ByteBuffer version() {
    return ByteBuffer.allocate(1).put(0, (byte) VERSION);
  }

  static ByteBuffer state(GroupState state) {
    return ByteBuffer.allocate(STATE_BYTES)
        .put((byte) VERSION)
        .put((byte) state.flags())
        .putLong(state.boot())
        .flip();
  }

  static GroupState state(long term, long vote, ByteBuffer payload) {
    requireLength("a term-and-vote record", payload, STATE_BYTES);
    requireVersion(payload);
    int flags = flags(payload);
    return GroupState.of(term, vote, payload.getLong(), flags);
  }

  static ByteBuffer snapshot(SnapshotMark mark) {
    ByteBuffer bytes = ByteBuffer.allocate(1 + MembershipCodec.encodedBytes(mark.membership()));
    bytes.put((byte) VERSION);
    MembershipCodec.encode(mark.membership(), bytes);
    return bytes.flip();
  }

  static SnapshotMark snapshot(long term, long index, ByteBuffer payload) {
    requireLength("a snapshot record", payload, 1);
    requireVersion(payload);
    return mark(index, term, MembershipCodec.decode(payload));
  }

  static ByteBuffer checkpoint(Checkpoint checkpoint) {
    SnapshotMark mark = checkpoint.snapshot();
    int length =
        CHECKPOINT_BYTES
            + MembershipCodec.encodedBytes(mark.membership())
            + 2 * Long.BYTES * checkpoint.repaired().size();
    ByteBuffer bytes = ByteBuffer.allocate(length);
    GroupState state = checkpoint.state();
    bytes.put((byte) VERSION).put((byte) state.flags());
    bytes.putLong(state.boot()).putLong(state.term()).putLong(state.vote());
    bytes.putLong(checkpoint.neededFrom()).putLong(mark.index()).putLong(mark.term());
    bytes.putLong(checkpoint.lastIndex()).putInt(checkpoint.repaired().size());
    checkpoint.repaired().forEach(each -> bytes.putLong(each.start()).putLong(each.end()));
    MembershipCodec.encode(mark.membership(), bytes);
    return bytes.flip();
  }

  static Checkpoint checkpoint(long baseTerm, long baseIndex, ByteBuffer payload) {
    requireLength("a checkpoint record", payload, CHECKPOINT_BYTES);
    requireVersion(payload);
    int flags = flags(payload);
    long boot = payload.getLong();
    GroupState state = GroupState.of(payload.getLong(), payload.getLong(), boot, flags);
    long neededFrom = payload.getLong();
    long index = payload.getLong();
    long term = payload.getLong();
    long lastIndex = payload.getLong();
    int count = payload.getInt();
    if (count < 0 || count > Checkpoint.REPAIRED_RANGES_MAX) {
      throw new CodecException(
          "number of repaired log ranges in a checkpoint record",
          count,
          "0.." + Checkpoint.REPAIRED_RANGES_MAX);
    }
    requireLength(
        "a checkpoint record's list of repaired log ranges", payload, count * 2 * Long.BYTES);
    List<CorruptRange> repaired = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      repaired.add(new CorruptRange(payload.getLong(), payload.getLong()));
    }
    SnapshotMark mark = mark(index, term, MembershipCodec.decode(payload));
    return new Checkpoint(baseIndex, baseTerm, state, neededFrom, mark, lastIndex, repaired);
  }

  static SnapshotMark mark(long index, long term, Membership membership) {
    try {
      return new SnapshotMark(index, term, membership);
    } catch (IllegalArgumentException broken) {
      throw new CodecException(
          "snapshot metadata in a log record",
          "" + broken.getMessage(),
          "a valid index, term and membership");
    }
  }

  private static void requireLength(String part, ByteBuffer payload, int minimum) {
    if (payload.remaining() < minimum) {
      throw new CodecException(
          "length of " + part, payload.remaining() + " bytes", ">= " + minimum);
    }
  }

  private static void requireVersion(ByteBuffer payload) {
    int version = payload.get() & 0xFF;
    if (version != VERSION) {
      throw new CodecException("log record format version", version, "" + VERSION);
    }
  }

  private static int flags(ByteBuffer payload) {
    int flags = payload.get();
    if (flags < 0 || flags > GroupState.FLAGS_MAX) {
      throw new CodecException(
          "group state flags in a log record", flags, "0.." + GroupState.FLAGS_MAX);
    }
    return flags;
  }
}
