package io.quorate.gateway.internal.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/** Builds JSON in UTF-8, with strings and numbers spelled as protobuf's Java printer does. */
final class JsonOutput {
  /**
   * The characters that are escaped, besides control characters. Those of HTML keep a response
   * harmless if it is embedded in a page.
   */
  private static final boolean[] IS_ESCAPED = new boolean[128];

  static {
    Arrays.fill(IS_ESCAPED, 0, ' ', true);
    "\"\\<>&='".chars().forEach(c -> IS_ESCAPED[c] = true);
  }

  /** Bounds the JSON of a message that is mostly names, such as one with all defaults written. */
  private final int bytesMax;

  private byte[] bytes;
  private int size;

  JsonOutput(int wireBytes) {
    bytesMax = (int) Math.min(8L * wireBytes + (32 << 20), Integer.MAX_VALUE - 8);
    bytes = new byte[(int) Math.min(2L * wireBytes + 64, bytesMax)];
  }

  ByteString toByteString() {
    return UnsafeByteOperations.unsafeWrap(bytes, 0, size);
  }

  int size() {
    return size;
  }

  void truncate(int earlierSize) {
    size = earlierSize;
  }

  JsonOutput put(int ascii) {
    reserve(1);
    bytes[size++] = (byte) ascii;
    return this;
  }

  void put(byte[] source, int start, int end) {
    reserve(end - start);
    System.arraycopy(source, start, bytes, size, end - start);
    size += end - start;
  }

  JsonOutput ascii(String text) {
    reserve(text.length());
    for (int i = 0; i < text.length(); i++) {
      bytes[size + i] = (byte) text.charAt(i);
    }
    size += text.length();
    return this;
  }

  /** Writes a comma, unless an object or an array has just been opened. */
  void separate() {
    if (bytes[size - 1] != '{' && bytes[size - 1] != '[') {
      put(',');
    }
  }

  void string(byte[] text, int start, int end) {
    put('"');
    escaped(text, start, end);
    put('"');
  }

  /** Validates UTF-8 and writes it as part of a string. */
  void escaped(byte[] text, int start, int end) {
    int from = start;
    for (int i = start; i < end; ) {
      int c = text[i];
      if (c >= 0 && !IS_ESCAPED[c]) {
        i++;
        continue;
      }
      int length = c >= 0 ? 1 : Utf8.sequenceLength(text, i, end);
      if (length == 0) {
        throw new InvalidResponseException("an invalid byte at offset " + (i - start), "UTF-8");
      }
      // U+2028 and U+2029 end a line in JavaScript.
      if (c >= 0
          || (c == (byte) 0xe2 && text[i + 1] == (byte) 0x80 && (text[i + 2] & 0xfe) == 0xa8)) {
        put(text, from, i);
        escape(c >= 0 ? c : 0x2028 + (text[i + 2] & 1));
        from = i + length;
      }
      i += length;
    }
    put(text, from, end);
  }

  private void escape(int c) {
    int index = "\"\\\b\f\n\r\t".indexOf(c);
    put('\\').put(index < 0 ? 'u' : "\"\\bfnrt".charAt(index));
    for (int shift = 12; index < 0 && shift >= 0; shift -= 4) {
      put(HexFormat.of().toLowHexDigit(c >> shift));
    }
  }

  void base64(byte[] data, int start, int end) {
    ByteBuffer text = Base64.getEncoder().encode(ByteBuffer.wrap(data, start, end - start));
    put('"').put(text.array(), text.arrayOffset(), text.arrayOffset() + text.limit());
    put('"');
  }

  JsonOutput integer(long value) {
    if (value == Long.MIN_VALUE) {
      return ascii(Long.toString(value));
    }
    if (value < 0) {
      put('-');
    }
    int count = 1;
    for (long rest = Math.abs(value); rest >= 10; rest /= 10) {
      count++;
    }
    digits(Math.abs(value), count);
    return this;
  }

  /** Writes the last digits of a number that is not negative, with leading zeros. */
  void digits(long value, int count) {
    reserve(count);
    long rest = value;
    for (int i = size + count - 1; i >= size; i--, rest /= 10) {
      bytes[i] = (byte) ('0' + rest % 10);
    }
    size += count;
  }

  /** Writes the text of {@link Double#toString}, in quotes unless the value is finite. */
  void floating(double value, boolean isFloat) {
    double magnitude = Math.abs(value);
    long scaled = Math.round(magnitude * 1e8);
    if (!Double.isFinite(value)) {
      put('"').ascii(Double.toString(value)).put('"');
    } else if (isFloat) {
      ascii(Float.toString((float) value));
    } else if (magnitude >= 1e-3 && magnitude < 1e7 && (double) scaled / 1e8 == magnitude) {
      // At most one decimal of up to 15 digits rounds to a given double, so this one is the
      // shortest.
      ascii(value < 0 ? "-" : "").integer(scaled / 100_000_000).put('.').digits(scaled, 8);
      while (bytes[size - 1] == '0' && bytes[size - 2] != '.') {
        size--;
      }
    } else {
      ascii(Double.toString(value));
    }
  }

  private void reserve(int count) {
    if (count > bytes.length - size) {
      grow((long) size + count);
    }
  }

  private void grow(long needed) {
    if (needed > bytesMax) {
      throw new InvalidResponseException(
          "the JSON output is too large", "at most " + bytesMax + " bytes");
    }
    bytes = Arrays.copyOf(bytes, (int) Math.min(Math.max(needed, 2L * size), bytesMax));
  }
}
