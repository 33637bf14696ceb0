package io.quorate.raft.internal.codec;

import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes a {@link Membership}. The first byte is 1 if {@code autoLeave} is set and 0
 * otherwise. It is followed by the sets voters, outgoing, learners, learnersNext and promoting,
 * each as a two-byte count and its eight-byte ids in ascending order, big-endian. Each membership
 * has exactly one encoding, and no other is accepted. Stateless and thread-safe.
 */
public final class MembershipCodec {
  /** The largest number of ids in a set. */
  public static final int IDS_MAX = 1024;

  private static final int SETS = 5;

  private MembershipCodec() {}

  /** The encoded size in bytes. */
  public static int encodedBytes(Membership membership) {
    int ids =
        membership.voters().size()
            + membership.outgoing().size()
            + membership.learners().size()
            + membership.learnersNext().size()
            + membership.promoting().size();
    return 1 + SETS * Short.BYTES + ids * Long.BYTES;
  }

  /**
   * Writes a membership.
   *
   * @throws CodecException if a set has more than {@link #IDS_MAX} ids
   * @throws java.nio.BufferOverflowException if too few bytes remain
   */
  public static void encode(Membership membership, ByteBuffer target) {
    target.put((byte) (membership.autoLeave() ? 1 : 0));
    put("voters", membership.voters(), target);
    put("outgoing", membership.outgoing(), target);
    put("learners", membership.learners(), target);
    put("learnersNext", membership.learnersNext(), target);
    put("promoting", membership.promoting(), target);
  }

  private static void put(String field, NodeIds ids, ByteBuffer target) {
    if (ids.size() > IDS_MAX) {
      throw new CodecException(field, ids.size() + " ids", "<= " + IDS_MAX);
    }
    target.putShort((short) ids.size());
    for (int i = 0; i < ids.size(); i++) {
      target.putLong(ids.at(i));
    }
  }

  /**
   * Decodes a membership and advances the buffer's position past it.
   *
   * @param source a buffer in big-endian order
   * @throws CodecException if the buffer does not begin with a valid {@link Membership}
   */
  public static Membership decode(ByteBuffer source) {
    if (!source.hasRemaining()) {
      throw new CodecException("autoLeave", "missing", "one byte");
    }
    int autoLeave = source.get();
    if (autoLeave != 0 && autoLeave != 1) {
      throw new CodecException("autoLeave", autoLeave, "0 or 1");
    }
    NodeIds voters = ids("voters", source);
    NodeIds outgoing = ids("outgoing", source);
    NodeIds learners = ids("learners", source);
    NodeIds learnersNext = ids("learnersNext", source);
    NodeIds promoting = ids("promoting", source);
    try {
      return new Membership(voters, outgoing, learners, learnersNext, promoting, autoLeave == 1);
    } catch (IllegalArgumentException broken) {
      throw new CodecException("membership", "" + broken.getMessage(), "a valid membership");
    }
  }

  private static NodeIds ids(String field, ByteBuffer source) {
    if (source.remaining() < Short.BYTES) {
      throw new CodecException(
          field, source.remaining() + " bytes", "at least 2 bytes for the count");
    }
    int count = source.getShort() & 0xFFFF;
    if (count > IDS_MAX) {
      throw new CodecException(field, count + " ids", "<= " + IDS_MAX);
    }
    if (source.remaining() < count * Long.BYTES) {
      throw new CodecException(field, count + " ids", "a count that fits the remaining bytes");
    }
    long[] ids = new long[count];
    for (int i = 0; i < count; i++) {
      ids[i] = source.getLong();
      if (ids[i] == 0 || (i > 0 && ids[i] <= ids[i - 1])) {
        throw new CodecException(field, ids[i], "non-zero ids in ascending order");
      }
    }
    return NodeIds.of(ids);
  }
}
