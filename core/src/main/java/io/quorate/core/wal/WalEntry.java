package io.quorate.core.wal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import java.nio.ByteBuffer;

/**
 * A record to append with {@link WriteAheadLog#appendAll}.
 *
 * @param type an application-defined record type, 0 to 255
 * @param stream an application-defined number, 0 to 65535, that identifies one of several logical
 *     logs that share the files
 * @param word0 an application-defined header word, which stays readable if the payload is corrupt
 * @param word1 a second header word, like {@code word0}
 * @param payload the data; the append copies its remaining bytes and does not change its position
 */
public record WalEntry(int type, int stream, long word0, long word1, ByteBuffer payload) {
  /** The maximum value of {@code type}. */
  public static final int TYPE_MAX = 0xFF;

  /** The maximum value of {@code stream}. */
  public static final int STREAM_MAX = 0xFFFF;

  public WalEntry {
    require(type, stream);
    requireNonNull(payload, "payload");
  }

  /**
   * A copy with its own position and limit: later changes of the caller's buffer do not affect
   * them.
   */
  WalEntry sliced() {
    return new WalEntry(type, stream, word0, word1, payload.slice());
  }

  static void require(int type, int stream) {
    Require.within("type", type, 0, TYPE_MAX);
    Require.within("stream", stream, 0, STREAM_MAX);
  }
}
