package io.quorate.gateway.internal.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import java.util.Arrays;

/**
 * Encodes HTTP/1.1 message heads and chunks. Netty's encoders need a copy of all headers in their
 * own type; this class writes them as they are, and rejects anything that could end a line.
 */
// A failed write also fails the last one, whose future is returned.
@SuppressWarnings("FutureReturnValueIgnored")
public final class Http1Writer {
  private byte[] bytes;
  private int size;

  /** Creates a writer, whose buffer grows beyond the expected size if necessary. */
  public Http1Writer(int expectedBytes) {
    bytes = new byte[expectedBytes];
  }

  /**
   * Appends text, one byte for each character.
   *
   * @throws IllegalArgumentException if it contains a control character other than a tab
   */
  public Http1Writer text(CharSequence text) {
    // A loop over several classes of text is too slow for long values, such as tokens.
    String chars = text.toString();
    int length = chars.length();
    reserve(length);
    byte[] target = bytes;
    int start = size;
    for (int i = 0; i < length; i++) {
      char c = chars.charAt(i);
      if ((c < ' ' && c != '\t') || c == 0x7f || c > 0xff) {
        throw new IllegalArgumentException("a header contains a control character");
      }
      target[start + i] = (byte) c;
    }
    size += length;
    return this;
  }

  /** Ends a line. */
  public Http1Writer endLine() {
    reserve(2);
    bytes[size++] = '\r';
    bytes[size++] = '\n';
    return this;
  }

  /**
   * Appends a header.
   *
   * @throws IllegalArgumentException if its name or its value is invalid
   */
  public Http1Writer header(CharSequence name, CharSequence value) {
    if (name.isEmpty() || HttpHeaderValidationUtil.validateToken(name) >= 0) {
      throw new IllegalArgumentException("a header name is not a valid HTTP token");
    }
    return text(name).text(": ").text(value).endLine();
  }

  private void reserve(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * (size + more));
    }
  }

  /** Returns a new view of the bytes written so far. */
  public ByteBuf toBuffer() {
    return Unpooled.wrappedBuffer(bytes, 0, size);
  }

  /** Writes a part of a body, as a chunk if the body is chunked, and releases it. */
  public static ChannelFuture writeBody(
      ChannelOutboundInvoker out, ByteBuf data, boolean isChunked, boolean isEnd) {
    if (!isChunked) {
      return out.write(data);
    }
    String after = "";
    if (data.isReadable()) {
      out.write(ascii(Integer.toHexString(data.readableBytes()) + "\r\n"));
      out.write(data);
      after = "\r\n";
    } else {
      data.release();
    }
    return out.write(ascii(isEnd ? after + "0\r\n\r\n" : after));
  }

  private static ByteBuf ascii(String text) {
    return Unpooled.wrappedBuffer(text.getBytes(US_ASCII));
  }
}
