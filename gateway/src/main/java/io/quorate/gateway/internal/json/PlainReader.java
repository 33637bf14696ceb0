package io.quorate.gateway.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.gateway.internal.json.PlainFields.Field;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * From JSON straight to the wire format, for {@link PlainFields} in their usual spelling. It gives
 * up at anything else, wrong or right: then {@code JsonFormat} decides. Methods say whether they
 * got through.
 */
final class PlainReader {
  private static final int DIGITS_MAX = 18;

  private final byte[] json;
  private int at;
  private byte[] wire;
  private int size;

  private PlainReader(byte[] json) {
    this.json = json;
    this.wire = new byte[json.length + 32];
  }

  /**
   * The message, or null if it is not plain.
   *
   * @param values of fields that the path sets
   * @param json the whole message; may be empty
   */
  static byte @Nullable [] read(PlainFields fields, Map<String, String> values, ByteString json) {
    PlainReader reader = new PlainReader(json.toByteArray());
    long bound = 0;
    for (Map.Entry<String, String> value : values.entrySet()) {
      Field field = fields.named(value.getKey());
      if (field == null
          || field.type() != FieldDescriptor.Type.STRING
          || !field.descriptor().getName().equals(value.getKey())) {
        return null;
      }
      bound |= bit(field);
      byte[] text = value.getValue().getBytes(UTF_8);
      reader.writeBytes(field, text, 0, text.length);
    }
    boolean isRead =
        json.isEmpty()
            || (json.isValidUtf8() && reader.object(fields, bound, 0) && reader.peek() < 0);
    return isRead ? Arrays.copyOf(reader.wire, reader.size) : null;
  }

  private static long bit(Field field) {
    return 1L << field.descriptor().getIndex();
  }

  private boolean object(PlainFields fields, long bound, int depth) {
    if (depth > PlainFields.DEPTH_MAX || !take('{')) {
      return false;
    }
    if (take('}')) {
      return true;
    }
    long seen = bound;
    do {
      Field field = fields.named(name());
      if (field == null
          || (seen & bit(field)) != 0
          || !take(':')
          || !(field.descriptor().isRepeated() ? array(field, depth) : value(field, depth))) {
        return false;
      }
      seen |= bit(field);
    } while (take(','));
    return take('}');
  }

  private boolean array(Field field, int depth) {
    if (!take('[')) {
      return false;
    }
    if (take(']')) {
      return true;
    }
    do {
      if (!value(field, depth)) {
        return false;
      }
    } while (take(','));
    return take(']');
  }

  private boolean value(Field field, int depth) {
    return switch (field.type()) {
      case STRING -> {
        int start = string();
        yield start >= 0 && writeBytes(field, json, start, at - 1 - start);
      }
      case BOOL ->
          peek() == 't'
              ? word("true") && writeNumber(field, 1)
              : word("false") && writeNumber(field, 0);
      case ENUM -> {
        EnumValueDescriptor value = field.descriptor().getEnumType().findValueByName(name());
        yield value != null && writeNumber(field, value.getNumber());
      }
      case MESSAGE -> message(field, depth);
      default -> take('"') ? integer(field) && word("\"") : integer(field);
    };
  }

  private boolean message(Field field, int depth) {
    int start = size;
    if (!object(requireNonNull(field.inner()), 0, depth + 1)) {
      return false;
    }
    byte[] inner = Arrays.copyOfRange(wire, start, size);
    size = start;
    return writeBytes(field, inner, 0, inner.length);
  }

  private boolean integer(Field field) {
    int sign = word("-") ? -1 : 1;
    int start = at;
    long value = 0;
    while (at < json.length && json[at] >= '0' && json[at] <= '9' && at - start < DIGITS_MAX) {
      value = value * 10 + (long) sign * (json[at++] - '0');
    }
    return at > start
        && (json[start] != '0' || at == start + 1)
        && (field.type() == FieldDescriptor.Type.INT64 || value == (int) value)
        && writeNumber(field, value);
  }

  /** Passes a string without escapes; where its text begins, or -1. */
  private int string() {
    if (!take('"')) {
      return -1;
    }
    int start = at;
    while (at < json.length && json[at] != '"' && json[at] != '\\' && (json[at] & 0xff) >= ' ') {
      at++;
    }
    return word("\"") ? start : -1;
  }

  /** A quote, which nothing is named, if there is no string. */
  private String name() {
    int start = string();
    return start < 0 ? "\"" : new String(json, start, at - 1 - start, UTF_8);
  }

  private boolean word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (at + i == json.length || json[at + i] != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    return true;
  }

  /** The next byte after spaces; -1 at the end. */
  private int peek() {
    while (at < json.length && JsonSplitter.isSpace(json[at])) {
      at++;
    }
    return at < json.length ? json[at] & 0xff : -1;
  }

  private boolean take(char expected) {
    boolean isThere = peek() == expected;
    at += isThere ? 1 : 0;
    return isThere;
  }

  private boolean writeNumber(Field field, long value) {
    writeTag(field, WireFormat.WIRETYPE_VARINT);
    writeVarint(value);
    return true;
  }

  private boolean writeBytes(Field field, byte[] bytes, int from, int length) {
    writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    writeVarint(length);
    reserve(length);
    System.arraycopy(bytes, from, wire, size, length);
    size += length;
    return true;
  }

  private void writeTag(Field field, int wireType) {
    writeVarint(((long) field.descriptor().getNumber() << 3) | wireType);
  }

  private void writeVarint(long value) {
    reserve(10);
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      wire[size++] = (byte) (rest | 0x80);
    }
    wire[size++] = (byte) rest;
  }

  private void reserve(int bytes) {
    if (size + bytes > wire.length) {
      wire = Arrays.copyOf(wire, Math.max(size + bytes, 2 * size));
    }
  }
}
