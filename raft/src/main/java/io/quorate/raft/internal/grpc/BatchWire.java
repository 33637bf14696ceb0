package io.quorate.raft.internal.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages of {@link Wire#CALLS}. Each holds one or more of these:
 *
 * <pre>
 *   request    length 4, bytes
 *   response   the request's position 4, whether it has failed 1, length 4, bytes or a reason in UTF-8
 * </pre>
 */
final class BatchWire {
  private BatchWire() {}

  /** The outcome of one request. */
  record Response(int position, boolean isFailure, ByteBuffer bytes) {
    static final int HEAD_BYTES = 9;

    static Response failed(int position, String reason) {
      return new Response(position, true, UTF_8.encode(reason));
    }

    static Response read(ByteBuffer message) {
      return new Response(message.getInt(), message.get() != 0, next(message));
    }

    /** Returns what precedes the bytes. */
    ByteBuffer head() {
      return ByteBuffer.allocate(HEAD_BYTES)
          .putInt(position)
          .put((byte) (isFailure ? 1 : 0))
          .putInt(bytes.remaining())
          .flip();
    }

    String reason() {
      return UTF_8.decode(bytes.duplicate()).toString();
    }
  }

  static ByteBuffer join(List<ByteBuffer> requests) {
    int size = requests.stream().mapToInt(each -> Integer.BYTES + each.remaining()).sum();
    ByteBuffer message = ByteBuffer.allocate(size);
    requests.forEach(each -> message.putInt(each.remaining()).put(each.duplicate()));
    return message.flip();
  }

  /** Returns at least one request, or throws if the message is malformed. */
  static List<ByteBuffer> split(ByteBuffer message) {
    List<ByteBuffer> requests = new ArrayList<>();
    do {
      requests.add(next(message));
    } while (message.hasRemaining());
    return requests;
  }

  private static ByteBuffer next(ByteBuffer message) {
    int length = message.getInt();
    ByteBuffer bytes = message.slice(message.position(), length);
    message.position(message.position() + length);
    return bytes;
  }
}
