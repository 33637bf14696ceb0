package io.quorate.raft.internal.codec;

import io.quorate.raft.core.StartMessage;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes a {@link StartMessage} of the start handshake, in the format of {@link
 * MessageCodec}: version, kind, flag and term, then numbers of 8 bytes.
 *
 * <pre>
 *   kind 15  Started     flag: lost           boot, remembered, since, round
 *   kind 16  StartKnown  flag: has no vote    boot, at
 * </pre>
 */
public final class StartCodec {
  private static final byte STARTED = 15;
  private static final byte START_KNOWN = 16;
  private static final int STARTED_BYTES = MessageCodec.BYTES_MIN + 4 * Long.BYTES;
  private static final int START_KNOWN_BYTES = MessageCodec.BYTES_MIN + 2 * Long.BYTES;

  private StartCodec() {}

  /**
   * Returns whether the next message is a {@link StartMessage}, without changing the buffer's
   * position.
   */
  public static boolean isNext(ByteBuffer source) {
    return source.remaining() > 1 && source.get(source.position() + 1) >= STARTED;
  }

  /** Encodes a message into a new buffer. */
  public static ByteBuffer encode(StartMessage message) {
    return switch (message) {
      case StartMessage.Started m ->
          head(STARTED_BYTES, STARTED, m.lost(), m.term())
              .putLong(m.boot())
              .putLong(m.remembered())
              .putLong(m.since())
              .putLong(m.round())
              .flip();
      case StartMessage.StartKnown m ->
          head(START_KNOWN_BYTES, START_KNOWN, m.hasNoVote(), m.term())
              .putLong(m.boot())
              .putLong(m.at())
              .flip();
    };
  }

  private static ByteBuffer head(int bytes, byte kind, boolean flag, long term) {
    return ByteBuffer.allocate(bytes)
        .put((byte) MessageCodec.VERSION)
        .put(kind)
        .put((byte) (flag ? 1 : 0))
        .put((byte) 0)
        .putLong(term);
  }

  /**
   * Reads one message, which must fill the buffer.
   *
   * @throws CodecException if it is not exactly one message
   */
  public static StartMessage decode(ByteBuffer source) {
    byte kind = source.get(source.position() + 1);
    int bytes = kind == STARTED ? STARTED_BYTES : START_KNOWN_BYTES;
    if (source.remaining() != bytes) {
      throw new CodecException("message", source.remaining() + " bytes", "" + bytes);
    }
    int version = source.get();
    if (version != MessageCodec.VERSION) {
      throw new CodecException("version", version, "" + MessageCodec.VERSION);
    }
    if (kind != STARTED && kind != START_KNOWN) {
      throw new CodecException("kind", kind, "1..16");
    }
    source.get();
    byte flag = source.get();
    if (flag != 0 && flag != 1) {
      throw new CodecException("flag", flag, "0 or 1");
    }
    byte zero = source.get();
    if (zero != 0) {
      throw new CodecException("zero", zero, "0");
    }
    long term = nonNegative("term", source);
    long boot = nonNegative("boot", source);
    return kind == STARTED
        ? new StartMessage.Started(
            term,
            boot,
            nonNegative("remembered", source),
            nonNegative("since", source),
            flag == 1,
            nonNegative("round", source))
        : new StartMessage.StartKnown(term, boot, nonNegative("at", source), flag == 1);
  }

  private static long nonNegative(String field, ByteBuffer source) {
    long value = source.getLong();
    if (value < 0) {
      throw new CodecException(field, value, ">= 0");
    }
    return value;
  }
}
