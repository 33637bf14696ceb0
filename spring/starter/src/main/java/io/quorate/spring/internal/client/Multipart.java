package io.quorate.spring.internal.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Makes multipart bodies comparable, although clients draw a new boundary for each request. */
final class Multipart {
  /** Two hyphens, and the longest boundary that RFC 2046 allows. */
  private static final int DELIMITER_BYTES_MAX = 72;

  private Multipart() {}

  /** Returns the bytes between a body's delimiters, or the whole body if it is not multipart. */
  static List<ByteBuffer> parts(byte[] body) {
    int length = delimiterLength(body);
    List<ByteBuffer> parts = new ArrayList<>();
    int start = length;
    for (int at = length; length > 0 && at + length <= body.length; at++) {
      if (at >= start
          && body[at - 1] == '\n'
          && Arrays.equals(body, at, at + length, body, 0, length)) {
        parts.add(ByteBuffer.wrap(body, start, at - start));
        start = at + length;
      }
    }
    if (parts.isEmpty()) {
      return List.of(ByteBuffer.wrap(body));
    }
    parts.add(ByteBuffer.wrap(body, start, body.length - start));
    return parts;
  }

  /** Returns the length of the first line if it has the form of a delimiter, and otherwise 0. */
  private static int delimiterLength(byte[] body) {
    for (int at = 3; at < body.length && at <= DELIMITER_BYTES_MAX; at++) {
      if (body[at] == '\r') {
        return body[0] == '-' && body[1] == '-' ? at : 0;
      }
    }
    return 0;
  }
}
