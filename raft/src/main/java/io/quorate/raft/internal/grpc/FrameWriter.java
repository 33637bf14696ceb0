package io.quorate.raft.internal.grpc;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.quorate.raft.core.Message;
import io.quorate.raft.internal.codec.MessageCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Batches Raft messages of any number of groups into a frame, which is sent as one gRPC message.
 * All numbers are big-endian:
 *
 * <pre>
 *   offset  bytes
 *        0      4  CRC-32C of all that follows
 *        4      .  for each message:
 *        0      4    length of the rest of it, >= 14
 *        4      2    group
 *        6      .    the message, in the format of {@link MessageCodec}
 * </pre>
 *
 * <p>A message may be preceded by the length 0 and an 8-byte {@linkplain #stamp(long) identity
 * stamp}, which applies until the next stamp or the end of the frame.
 *
 * <p>Reused for each frame of a stream, because gRPC copies the bytes during the call. Small fields
 * are encoded into one array that is reused; the commands of batches are not copied until gRPC
 * drains the frame. Not thread-safe.
 */
final class FrameWriter extends InputStream implements Drainable, KnownLength {
  /** The size of the header of each message. */
  static final int MESSAGE_HEAD_BYTES = 6;

  /** An upper bound on the size of a start handshake message in a frame, in bytes. */
  static final int START_BYTES_MAX = 64;

  static final int STAMP_BYTES = Integer.BYTES + Long.BYTES;

  private static final int FRAME_HEAD_BYTES = 4;
  private static final int SMALL_BYTES = 4 << 10;

  /** An array larger than this is not kept for the next frame. */
  private static final int SMALL_BYTES_KEPT = 1 << 20;

  private final CRC32C crc = new CRC32C();
  private final List<ByteBuffer> parts = new ArrayList<>();

  /** For each element of {@code parts}, the offset in {@code small} at which it is inserted. */
  private int[] partOffsets = new int[16];

  private ByteBuffer small = ByteBuffer.allocate(SMALL_BYTES);
  private int partsBytes;
  private long stamp;

  FrameWriter() {
    clear();
  }

  /** Begins a new frame. */
  void clear() {
    parts.clear();
    partsBytes = 0;
    stamp = 0;
    if (small.capacity() > SMALL_BYTES_KEPT) {
      small = ByteBuffer.allocate(SMALL_BYTES);
    }
    small.clear().position(FRAME_HEAD_BYTES);
  }

  /** The size of a message in a frame, in bytes. */
  static int bytesOf(Message message) {
    return MESSAGE_HEAD_BYTES + MessageCodec.encodedBytes(message);
  }

  /**
   * Adds a message.
   *
   * @param bytes its size by {@link #bytesOf}
   */
  void add(int group, Message message, int bytes) {
    ensureCapacity(MESSAGE_HEAD_BYTES + MessageCodec.smallBytes(message));
    small.putInt(bytes - Integer.BYTES).putShort((short) group);
    MessageCodec.encode(message, small, this::part);
  }

  /** Adds a small message that is encoded already. */
  void add(int group, ByteBuffer message) {
    ensureCapacity(MESSAGE_HEAD_BYTES + message.remaining());
    small.putInt(Short.BYTES + message.remaining()).putShort((short) group).put(message);
  }

  /**
   * Sets the stamp of the following messages of this frame, and returns the bytes that this took.
   * It is written as the length 0 and its 8 bytes, and only when it changes.
   */
  int stamp(long next) {
    if (next == stamp) {
      return 0;
    }
    stamp = next;
    ensureCapacity(STAMP_BYTES);
    small.putInt(0).putLong(next);
    return STAMP_BYTES;
  }

  private void part(ByteBuffer part) {
    if (parts.size() == partOffsets.length) {
      partOffsets = Arrays.copyOf(partOffsets, partOffsets.length * 2);
    }
    partOffsets[parts.size()] = small.position();
    parts.add(part);
    partsBytes += part.remaining();
  }

  private void ensureCapacity(int bytes) {
    if (small.remaining() < bytes) {
      int needed = small.position() + bytes;
      ByteBuffer larger = ByteBuffer.allocate(Math.max(needed, small.capacity() * 2));
      small = larger.put(small.flip());
    }
  }

  /** The size of the frame in bytes. */
  @Override
  public int available() {
    return small.position() + partsBytes;
  }

  /** Completes the frame, so that it can be sent. */
  FrameWriter seal() {
    crc.reset();
    int from = FRAME_HEAD_BYTES;
    for (int i = 0; i < parts.size(); i++) {
      crc.update(small.array(), from, partOffsets[i] - from);
      crc.update(parts.get(i).duplicate());
      from = partOffsets[i];
    }
    crc.update(small.array(), from, small.position() - from);
    small.putInt(0, (int) crc.getValue());
    return this;
  }

  @Override
  public int drainTo(OutputStream target) throws IOException {
    int drained = available();
    int from = 0;
    for (int i = 0; i < parts.size(); i++) {
      target.write(small.array(), from, partOffsets[i] - from);
      Outgoing.write(parts.get(i), target);
      from = partOffsets[i];
    }
    target.write(small.array(), from, small.position() - from);
    return drained;
  }

  /** Not supported, because gRPC uses {@link #drainTo} instead. */
  @Override
  public int read(byte[] target, int offset, int length) {
    throw new UnsupportedOperationException("read is not supported; use drainTo");
  }

  /** Not supported, because gRPC uses {@link #drainTo} instead. */
  @Override
  public int read() {
    throw new UnsupportedOperationException("read is not supported; use drainTo");
  }
}
