package io.quorate.gateway.internal.path;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes percent-encoded UTF-8 in URLs (RFC 3986 §2.1). */
public final class PercentCode {
  private PercentCode() {}

  static boolean isEscape(String text, int at) {
    return at + 2 < text.length()
        && text.charAt(at) == '%'
        && Character.digit(text.charAt(at + 1), 16) >= 0
        && Character.digit(text.charAt(at + 2), 16) >= 0;
  }

  /** Decodes all escapes. */
  public static String decode(String text) {
    return decode(text, false, false);
  }

  /** Decodes a part of a query, in which "+" is a space. */
  public static String decodeForm(String text) {
    return decode(text, false, true);
  }

  /** Decodes all escapes except {@code %2F}, which stays distinct from a path separator. */
  static String decodeExceptSlashes(String text) {
    return decode(text, true, false);
  }

  /**
   * Decodes percent escapes.
   *
   * @throws IllegalArgumentException if an escape is malformed or the result is not valid UTF-8
   */
  private static String decode(String text, boolean keepsSlashes, boolean isForm) {
    if (text.indexOf('%') < 0) {
      return isForm ? text.replace('+', ' ') : text;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int at = 0; at < text.length(); ) {
      int next = text.indexOf('%', at);
      int end = next < 0 ? text.length() : next;
      String plain = text.substring(at, end);
      bytes.writeBytes((isForm ? plain.replace('+', ' ') : plain).getBytes(StandardCharsets.UTF_8));
      at = end;
      if (next >= 0) {
        at = escape(text, next, keepsSlashes, bytes);
      }
    }
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.toByteArray()))
          .toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("\"" + text + "\" (expected: UTF-8)", e);
    }
  }

  private static int escape(
      String text, int at, boolean keepsSlashes, ByteArrayOutputStream bytes) {
    if (!isEscape(text, at)) {
      throw new IllegalArgumentException(
          "\"%s\", column %d (expected: two hexadecimal digits after \"%%\")"
              .formatted(text, at + 1));
    }
    int value =
        Character.digit(text.charAt(at + 1), 16) * 16 + Character.digit(text.charAt(at + 2), 16);
    if (keepsSlashes && value == '/') {
      bytes.writeBytes(text.substring(at, at + 3).getBytes(StandardCharsets.US_ASCII));
    } else {
      bytes.write(value);
    }
    return at + 3;
  }
}
