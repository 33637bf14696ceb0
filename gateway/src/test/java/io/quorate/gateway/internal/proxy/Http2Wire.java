package io.quorate.gateway.internal.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** An HTTP/2 client for one stream, which can also send what real clients refuse to. */
final class Http2Wire {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RESET = 3;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;

  /** Everything that has arrived on the stream; each header block is an element. */
  record Response(List<Http2Headers> blocks, String body, boolean isReset) {
    String status() {
      return blocks.getFirst().status().toString();
    }
  }

  private final Wire wire;

  /** The send windows of the connection and of the stream, in that order. */
  private final int[] windows = {65_535, 65_535};

  Http2Wire(Wire wire) throws IOException {
    this.wire = wire.send("PRI * HTTP/2.0||SM||");
    frame(SETTINGS, 0, 0, "");
  }

  /** Sends the headers, given as names and values of fewer than 127 bytes. */
  Http2Wire request(String method, String path, boolean isEnd, String... headers)
      throws IOException {
    StringBuilder block = new StringBuilder();
    List<String> all =
        new ArrayList<>(
            List.of(
                ":method", method, ":path", path, ":scheme", "http", ":authority", "shop.example"));
    all.addAll(List.of(headers));
    for (int i = 0; i < all.size(); i++) {
      block.append(i % 2 == 0 ? "\0" : "").append((char) all.get(i).length()).append(all.get(i));
    }
    frame(HEADERS, END_HEADERS | (isEnd ? END_STREAM : 0), 1, block.toString());
    return this;
  }

  Http2Wire data(String data, boolean isEnd) throws IOException {
    while (Math.min(windows[0], windows[1]) < data.length()) {
      read();
    }
    windows[0] -= data.length();
    windows[1] -= data.length();
    frame(DATA, isEnd ? END_STREAM : 0, 1, data);
    return this;
  }

  private void frame(int type, int flags, int stream, String payload) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length());
    frame.putInt((payload.length() << 8) | type).put((byte) flags).putInt(stream);
    wire.socket.getOutputStream().write(frame.put(payload.getBytes(ISO_8859_1)).array());
  }

  private record Frame(int type, boolean isEnd, String payload) {}

  private Frame read() throws IOException {
    ByteBuffer header = ByteBuffer.wrap(wire.bytes(9).getBytes(ISO_8859_1));
    String payload = wire.bytes(header.getInt(0) >>> 8);
    int type = header.get(3);
    if (type == WINDOW_UPDATE) {
      windows[header.getInt(5)] += ByteBuffer.wrap(payload.getBytes(ISO_8859_1)).getInt();
    }
    return new Frame(
        type, type == RESET || (type <= HEADERS && (header.get(4) & END_STREAM) != 0), payload);
  }

  /** Returns the next part of the response body, and lets the server send as much again. */
  String part() throws IOException {
    Frame next = read();
    while (next.type != DATA) {
      assertThat(next.isEnd).isFalse();
      next = read();
    }
    String more =
        new String(ByteBuffer.allocate(4).putInt(next.payload.length()).array(), ISO_8859_1);
    frame(WINDOW_UPDATE, 0, 0, more);
    if (!next.isEnd) {
      frame(WINDOW_UPDATE, 0, 1, more);
    }
    return next.payload;
  }

  /** Reads until the stream ends. */
  Response response() throws IOException, Http2Exception {
    DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    List<Http2Headers> blocks = new ArrayList<>();
    StringBuilder body = new StringBuilder();
    while (true) {
      Frame next = read();
      String payload = next.payload;
      int type = next.type;
      if (type == HEADERS) {
        blocks.add(decoder.decodeHeaders(1, Unpooled.wrappedBuffer(payload.getBytes(ISO_8859_1))));
      } else if (type == DATA) {
        body.append(payload);
      }
      if (next.isEnd) {
        return new Response(blocks, body.toString(), type == RESET);
      }
    }
  }
}
