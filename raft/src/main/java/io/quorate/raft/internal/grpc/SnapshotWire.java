package io.quorate.raft.internal.grpc;

import io.quorate.raft.core.Message;
import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.internal.codec.MessageCodec;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The messages of a snapshot transfer, in version 1 of the wire format, all numbers big-endian.
 * Each message begins with the CRC-32C of its rest, in 4 bytes.
 *
 * <pre>
 *   sender     begin    group 2, size of the snapshot 8, InstallSnapshot as in {@link MessageCodec}
 *   receiver   offset   8: resume from here
 *   sender     chunk    offset 8, bytes; repeated, in order, without gaps
 *   sender     (ends its half of the stream)
 *   receiver   offset   8: the size, all of it is durable
 * </pre>
 */
public final class SnapshotWire {
  /** The size of a chunk's header. */
  static final int CHUNK_HEAD_BYTES = Integer.BYTES + Long.BYTES;

  private static final int BEGIN_HEAD_BYTES = Integer.BYTES + Short.BYTES + Long.BYTES;

  /** The first message of a stream. */
  public record Begin(int group, long size, Message.InstallSnapshot install) {}

  private SnapshotWire() {}

  static Outgoing begin(Begin begin) {
    int length = BEGIN_HEAD_BYTES + MessageCodec.encodedBytes(begin.install);
    ByteBuffer bytes = ByteBuffer.allocate(length);
    bytes.position(Integer.BYTES).putShort((short) begin.group).putLong(begin.size);
    MessageCodec.encode(begin.install, bytes);
    return Outgoing.of(withChecksum(bytes.flip()));
  }

  static Begin readBegin(ByteBuffer bytes) {
    ByteBuffer content = verified(bytes, BEGIN_HEAD_BYTES);
    int group = content.getShort() & 0xFFFF;
    long size = content.getLong();
    if (size < 0) {
      throw new CodecException("size", size, ">= 0");
    }
    Message message = MessageCodec.decode(content);
    if (!(message instanceof Message.InstallSnapshot install)) {
      throw new CodecException("message", message.getClass().getSimpleName(), "InstallSnapshot");
    }
    return new Begin(group, size, install);
  }

  static Outgoing offset(long offset) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    bytes.putInt(0).putLong(offset);
    return Outgoing.of(withChecksum(bytes.flip()));
  }

  static long readOffset(ByteBuffer bytes) {
    ByteBuffer content = verified(bytes, Integer.BYTES + Long.BYTES);
    long offset = content.getLong();
    if (offset < 0 || content.hasRemaining()) {
      throw new CodecException("offset", offset, ">= 0, and no further bytes");
    }
    return offset;
  }

  /**
   * Encodes a chunk by filling in its header.
   *
   * @param bytes {@link #CHUNK_HEAD_BYTES} of free space, followed by bytes of the snapshot
   */
  static Outgoing chunk(long offset, ByteBuffer bytes) {
    bytes.putLong(bytes.position() + Integer.BYTES, offset);
    return Outgoing.of(withChecksum(bytes));
  }

  /** Verifies the checksum of a chunk, and returns the buffer positioned at the offset field. */
  static ByteBuffer readChunk(ByteBuffer bytes) {
    return verified(bytes, CHUNK_HEAD_BYTES);
  }

  private static ByteBuffer withChecksum(ByteBuffer bytes) {
    int start = bytes.position();
    return bytes.putInt(start, checksum(bytes, start + Integer.BYTES));
  }

  private static ByteBuffer verified(ByteBuffer bytes, int minBytes) {
    if (bytes.remaining() < minBytes) {
      throw new CodecException("message", bytes.remaining() + " bytes", ">= " + minBytes);
    }
    int actual = checksum(bytes, bytes.position() + Integer.BYTES);
    int expected = bytes.getInt();
    if (actual != expected) {
      throw new CodecException(
          "checksum", Integer.toHexString(expected), Integer.toHexString(actual));
    }
    return bytes;
  }

  private static int checksum(ByteBuffer bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().position(from));
    return (int) crc.getValue();
  }
}
