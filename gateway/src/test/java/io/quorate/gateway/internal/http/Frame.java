package io.quorate.gateway.internal.http;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/2 frame (RFC 9113 §4.1). */
record Frame(int type, int stream, ByteBuf payload) {
  static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RESET = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int END_OF_HEADERS = 4;
  static final int END_OF_STREAM_AND_HEADERS = 5;

  /** The HPACK encoding (RFC 7541) of {@code GET http://a/}. */
  static final byte[] REQUEST = {(byte) 0x82, (byte) 0x86, (byte) 0x84, 0x41, 1, 'a'};

  static byte[] frame(int type, int flags, int stream, byte... payload) {
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  static List<Frame> all(ByteBuf bytes) {
    List<Frame> frames = new ArrayList<>();
    while (bytes.isReadable()) {
      int length = bytes.readUnsignedMedium();
      frames.add(
          new Frame(bytes.readByte(), bytes.skipBytes(1).readInt(), bytes.readSlice(length)));
    }
    return frames;
  }
}
