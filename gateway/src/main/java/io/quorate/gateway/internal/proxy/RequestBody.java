package io.quorate.gateway.internal.proxy;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.gateway.internal.http.BufferBudget;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the start of a request body, from which an attempt on a new connection catches up. It
 * is kept until the request has been sent, and afterwards only for small idempotent requests.
 */
final class RequestBody {
  static final int REPLAY_BYTES_MAX = 64 << 10;

  private static final byte[] EMPTY = {};

  private byte @Nullable [] bytes = EMPTY;
  private int size;
  private final BufferBudget.Share memory;

  RequestBody(BufferBudget budget) {
    memory = budget.new Share();
  }

  /**
   * Appends a part. Back-pressure bounds the parts that arrive before the request is sent.
   *
   * @param bytesMax the size beyond which the copy is given up
   */
  void add(ByteBuf data, int bytesMax) {
    int length = data.readableBytes();
    if (bytes == null || size + length > bytesMax) {
      discard();
      return;
    }
    if (size + length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + length, 2 * size));
      memory.set(bytes.length);
    }
    data.getBytes(data.readerIndex(), bytes, size, length);
    size += length;
  }

  void discard() {
    bytes = null;
    memory.set(0);
  }

  boolean isReplayable() {
    return bytes != null;
  }

  /** Returns all parts so far. */
  ByteBuf replay() {
    return Unpooled.wrappedBuffer(requireNonNull(bytes, "bytes"), 0, size);
  }
}
