package io.quorate.raft.internal.grpc;

import io.quorate.raft.core.Message;
import io.quorate.raft.core.StartMessage;
import io.quorate.raft.internal.codec.CodecException;
import io.quorate.raft.internal.codec.MessageCodec;
import io.quorate.raft.internal.codec.StartCodec;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the messages in a frame written by {@link FrameWriter}. The commands of batches are
 * slices of the frame, so retaining one keeps the whole frame in memory. Used by one thread at a
 * time.
 */
final class FrameReader {
  private static final int MESSAGE_BYTES_MIN = Short.BYTES + MessageCodec.BYTES_MIN;

  private final ByteBuffer bytes;
  private int group;
  private long stamp;
  private @Nullable StartMessage start;

  /**
   * Verifies the frame's checksum.
   *
   * @throws CodecException if the frame is too short to contain a checksum, or is corrupt
   */
  FrameReader(ByteBuffer frame) {
    if (frame.remaining() < Integer.BYTES) {
      throw new CodecException("frame", frame.remaining() + " bytes", ">= " + Integer.BYTES);
    }
    int expected = frame.getInt();
    CRC32C crc = new CRC32C();
    crc.update(frame.duplicate());
    if (expected != (int) crc.getValue()) {
      throw new CodecException(
          "checksum", Integer.toHexString(expected), Integer.toHexString((int) crc.getValue()));
    }
    bytes = frame;
  }

  boolean hasNext() {
    return bytes.hasRemaining();
  }

  /**
   * Decodes the next message. Returns null if it is a {@link StartMessage}, which is then available
   * from {@link #start}.
   *
   * @throws CodecException if there is no valid message
   */
  @Nullable Message next() {
    if (bytes.remaining() >= FrameWriter.STAMP_BYTES && bytes.getInt(bytes.position()) == 0) {
      bytes.getInt();
      stamp = bytes.getLong();
    }
    int length = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
    if (length < MESSAGE_BYTES_MIN || length > bytes.remaining()) {
      throw new CodecException(
          "length", length, "%d..%d".formatted(MESSAGE_BYTES_MIN, bytes.remaining()));
    }
    group = bytes.getShort() & 0xFFFF;
    int messageBytes = length - Short.BYTES;
    ByteBuffer next = bytes.slice(bytes.position(), messageBytes);
    start = StartCodec.isNext(next) ? StartCodec.decode(next) : null;
    Message message = start == null ? MessageCodec.decode(next) : null;
    bytes.position(bytes.position() + messageBytes);
    return message;
  }

  /** Returns the last decoded message if it is a {@link StartMessage}, and null otherwise. */
  @Nullable StartMessage start() {
    return start;
  }

  /** The group of the last message. */
  int group() {
    return group;
  }

  /**
   * Returns the identity stamp of the last decoded message, or 0 if it was sent without a stamp.
   */
  long stamp() {
    return stamp;
  }
}
