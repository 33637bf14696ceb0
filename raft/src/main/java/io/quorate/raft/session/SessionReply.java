package io.quorate.raft.session;

import java.nio.ByteBuffer;

/**
 * The replies of a {@link SessionMachine}: one byte, then the details.
 *
 * <pre>
 *   0 result       applied, now or by an earlier attempt
 *   1 session:8    a session was opened
 *   2              the session does not exist, or has expired
 *   3              the client has already received the result, which has been discarded
 *   4              the command is invalid
 *   5              too many unacknowledged results in the session
 * </pre>
 */
enum SessionReply {
  APPLIED,
  OPENED,
  NO_SESSION,
  FORGOTTEN,
  INVALID,
  WINDOW_FULL;

  /** Returns the byte that encodes this kind of reply. */
  byte code() {
    return switch (this) {
      case APPLIED -> 0;
      case OPENED -> 1;
      case NO_SESSION -> 2;
      case FORGOTTEN -> 3;
      case INVALID -> 4;
      case WINDOW_FULL -> 5;
    };
  }

  byte[] withoutPayload() {
    return new byte[] {code()};
  }

  byte[] with(byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put(code()).put(rest).array();
  }

  static byte[] opened(long session) {
    return ByteBuffer.allocate(9).put(OPENED.code()).putLong(session).array();
  }

  /** Decodes a reply. An unknown code from a newer release maps to {@link #INVALID}. */
  static SessionReply of(byte[] reply) {
    if (reply.length > 0) {
      for (SessionReply each : values()) {
        if (each.code() == reply[0]) {
          return each;
        }
      }
    }
    return INVALID;
  }
}
