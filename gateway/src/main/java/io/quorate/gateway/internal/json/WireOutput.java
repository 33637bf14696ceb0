package io.quorate.gateway.internal.json;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntConsumer;

/**
 * Builds a message in the protobuf wire format, where the length of a nested message precedes its
 * content but is known only afterwards.
 *
 * <p>A small message is written in one pass: a length gets one byte, and the content is moved if it
 * needs more. Beyond {@link #ONE_PASS_BYTES_MAX} the output only measures, and the caller repeats
 * its writes into an array of the exact size, with the width of each length known. Large messages
 * are thus never moved or copied, however deeply they are nested.
 */
final class WireOutput {
  private static final int ONE_PASS_BYTES_MAX = 256 << 10;
  private static final int BYTES_MAX = 1 << 30;
  private static final int BYTES_MIN = 64;

  private final IntConsumer memory;
  private byte[] bytes;
  private int at;
  private boolean isMeasuring;
  private boolean isSecondPass;

  /** The bytes before the buffer that were only counted. */
  private int measured;

  private int opened;

  /** Bit {@code 4n + w - 2} is set if the n-th length has a width of w > 1 bytes. */
  private final BitSet widths = new BitSet(0);

  WireOutput(int expectedBytes, IntConsumer memory) {
    int size = Math.min(expectedBytes, ONE_PASS_BYTES_MAX - BYTES_MIN) + BYTES_MIN;
    memory.accept(size);
    this.memory = memory;
    this.bytes = new byte[size];
  }

  /** Returns an output for a value that is validated but not sent. */
  static WireOutput discarding() {
    WireOutput out = new WireOutput(0, bytes -> {});
    out.isMeasuring = true;
    return out;
  }

  /** Ends a pass, and returns true if the caller has to write the same message once more. */
  boolean needsSecondPass() {
    if (!isMeasuring) {
      return false;
    }
    int size = measured + at;
    memory.accept(Math.max(0, size + widths.length() / Byte.SIZE - bytes.length));
    bytes = new byte[size];
    at = 0;
    measured = 0;
    opened = 0;
    isMeasuring = false;
    isSecondPass = true;
    return true;
  }

  byte[] toByteArray() {
    if (at == bytes.length) {
      return bytes;
    }
    memory.accept(at);
    return Arrays.copyOf(bytes, at);
  }

  void tag(int number, int wireType) {
    varint((long) number << 3 | wireType);
  }

  /** Starts a length-delimited field whose length is known. */
  void delimited(int number, int length) {
    tag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    varint(length);
  }

  /** Starts a length-delimited field, and returns the argument for {@link #close}. */
  long open(int number) {
    tag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    int width = 1;
    for (int i = 0; isSecondPass && i < 4; i++) {
      width = widths.get(4 * opened + i) ? i + 2 : width;
    }
    reserve(width);
    at += width;
    return (long) opened++ << 32 | (measured + at);
  }

  void close(long mark) {
    int start = (int) mark;
    int length = measured + at - start;
    int width = CodedOutputStream.computeUInt32SizeNoTag(length);
    if (width > 1 && !isSecondPass) {
      widths.set(4 * (int) (mark >>> 32) + width - 2);
      reserve(width - 1);
      if (!isMeasuring) {
        System.arraycopy(bytes, start, bytes, start + width - 1, length);
      }
      start += width - 1;
      at += width - 1;
    }
    if (!isMeasuring) {
      varintAt(start - width, length);
    }
  }

  void number(int wireType, long bits) {
    if (wireType == WireFormat.WIRETYPE_VARINT) {
      varint(bits);
      return;
    }
    int length = wireType == WireFormat.WIRETYPE_FIXED32 ? Integer.BYTES : Long.BYTES;
    reserve(length);
    for (int i = 0; i < length; i++) {
      bytes[at + i] = (byte) (bits >>> (Byte.SIZE * i));
    }
    at += length;
  }

  void varint(long value) {
    reserve(CodedOutputStream.computeUInt64SizeNoTag(value));
    at = varintAt(at, value);
  }

  private int varintAt(int offset, long value) {
    int i = offset;
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      bytes[i++] = (byte) (rest | 0x80);
    }
    bytes[i] = (byte) rest;
    return i + 1;
  }

  void put(int oneByte) {
    reserve(1);
    bytes[at++] = (byte) oneByte;
  }

  void put(byte[] source, int start, int end) {
    reserve(end - start);
    if (isMeasuring) {
      measured += end - start;
    } else {
      System.arraycopy(source, start, bytes, at, end - start);
      at += end - start;
    }
  }

  private void reserve(int count) {
    if (count > bytes.length - at || isMeasuring) {
      makeRoom(count);
    }
  }

  private void makeRoom(int count) {
    if (count > BYTES_MAX - measured - at) {
      throw new InvalidRequestException("", "the message is too large (expected: at most 1 GiB)");
    }
    if (isMeasuring || at + count > ONE_PASS_BYTES_MAX) {
      isMeasuring = true;
      measured += at;
      at = 0;
    } else {
      int size = Math.min(2 * (at + count), ONE_PASS_BYTES_MAX);
      memory.accept(size - bytes.length);
      bytes = Arrays.copyOf(bytes, size);
    }
  }
}
