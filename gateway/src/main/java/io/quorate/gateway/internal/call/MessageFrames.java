package io.quorate.gateway.internal.call;

import io.grpc.Codec;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.quorate.gateway.internal.json.MessageTooLargeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits a request body into length-prefixed gRPC messages. Each has a one-byte compression flag, a
 * four-byte length and the payload.
 */
final class MessageFrames {
  private static final int PREFIX = 5;
  private static final byte[] EMPTY = new byte[0];

  private final int bytesMax;
  private final boolean isCompressed;
  private final byte[] prefix = new byte[PREFIX];
  private int prefixBytes;
  private byte[] message = EMPTY;
  private int messageBytes;

  /** The length declared in the prefix of the current message. */
  private int length;

  /**
   * Creates the decoder for one request body.
   *
   * @param bytesMax the maximum message size
   * @param isGzip whether messages may be compressed
   */
  MessageFrames(int bytesMax, boolean isGzip) {
    this.bytesMax = bytesMax;
    this.isCompressed = isGzip;
  }

  void add(ByteBuf data, Consumer<byte[]> messages) {
    while (data.isReadable()) {
      if (prefixBytes < PREFIX) {
        int bytes = Math.min(PREFIX - prefixBytes, data.readableBytes());
        data.readBytes(prefix, prefixBytes, bytes);
        prefixBytes += bytes;
        if (prefixBytes < PREFIX) {
          return;
        }
        length = length();
        messageBytes = 0;
      }
      int bytes = Math.min(length - messageBytes, data.readableBytes());
      if (messageBytes + bytes > message.length) {
        // Grow with the data received: a client could declare a large length and send nothing.
        message = Arrays.copyOf(message, (int) Math.min(length, 2L * (messageBytes + bytes)));
      }
      data.readBytes(message, messageBytes, bytes);
      messageBytes += bytes;
      if (messageBytes == length) {
        prefixBytes = 0;
        byte[] complete = prefix[0] == 0 ? message : decompressed();
        message = EMPTY; // An idle stream must not retain a buffer.
        messages.accept(complete);
      }
    }
  }

  private int length() {
    long length = Integer.toUnsignedLong(ByteBuffer.wrap(prefix).getInt(1));
    if ((prefix[0] & 0xfe) != 0 || (prefix[0] == 1 && !isCompressed)) {
      throw Status.UNIMPLEMENTED
          .withDescription(
              "a message has the flags %d (expected: 0, or 1 for gzip)".formatted(prefix[0]))
          .asRuntimeException();
    }
    if (length > bytesMax) {
      throw tooLarge(bytesMax);
    }
    return (int) length;
  }

  private byte[] decompressed() {
    try (InputStream in = new Codec.Gzip().decompress(new ByteArrayInputStream(message))) {
      byte[] plain = in.readNBytes(bytesMax + 1);
      if (plain.length > bytesMax) {
        throw tooLarge(bytesMax);
      }
      return plain;
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("a compressed message is not valid gzip")
          .withCause(e)
          .asRuntimeException();
    }
  }

  static RuntimeException tooLarge(int bytesMax) {
    return HttpRefusal.of(
        413,
        Status.RESOURCE_EXHAUSTED,
        String.valueOf(new MessageTooLargeException(bytesMax).getMessage()));
  }

  void end() {
    if (prefixBytes > 0) {
      throw Status.INTERNAL
          .withDescription("the body ends in the middle of a message")
          .asRuntimeException();
    }
  }
}
