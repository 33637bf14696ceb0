package io.quorate.gateway.internal.json;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the protobuf wire format, in which fields may come in any order and any number of times.
 *
 * <p>{@link #index} lists the <em>records</em> of one message, which are the occurrences of its
 * fields, sorted by field and then by position. The records of all open messages form a stack, and
 * callers refer to them by their index in it. Unknown fields, and fields of a oneof that a later
 * one replaces, have no records.
 */
final class WireInput {
  final byte[] wire;

  /** After {@link #seek}, the unread part of the value is {@code wire[at, end)}. */
  int at;

  int end;

  /** The index after the last record. */
  int top;

  /**
   * The field's index in the upper half; the value's offset × 2, plus 1 if packed, in the lower.
   */
  private long[] records = new long[8];

  WireInput(byte[] wire) {
    this.wire = wire;
  }

  /**
   * Pushes the records of a message.
   *
   * @param holder the field whose records {@code [from, to)} are merged into the message; null for
   *     the whole input
   * @return the first record, to which the caller resets {@link #top} when it is done
   */
  int index(MessageTable type, @Nullable Field holder, int from, int to) {
    int first = top;
    // While scanning, each oneof has a slot with the first record of its current field.
    for (int i = 0; i < type.oneofs; i++) {
      push(-1);
    }
    if (holder == null) {
      at = 0;
      scan(type, first, wire.length, false);
    } else {
      for (int part = from; part < to; part++) {
        seek(holder, part);
        scan(type, first, end, holder.type == FieldDescriptor.Type.GROUP);
      }
    }
    if (type.oneofs > 0) {
      dropReplaced(type, first);
    }
    for (int i = first + 1; i < top; i++) {
      if (records[i] < records[i - 1]) {
        Arrays.sort(records, first, top);
        break;
      }
    }
    return first;
  }

  private void scan(MessageTable type, int first, int limit, boolean isGroup) {
    end = limit;
    while (at < limit) {
      int tag = tag();
      int wireType = tag & 7;
      if (isGroup && wireType == WIRETYPE_END_GROUP) {
        return;
      }
      int valueAt = at;
      long varint = skip(tag, 0);
      Field field = type.numbered(tag >>> 3);
      if (field == null) {
        continue;
      }
      boolean isPacked = field.isPackable && wireType == WIRETYPE_LENGTH_DELIMITED;
      // A map drops the whole entry of an undeclared value, so it has to see that value.
      if (isPacked
          || (wireType == field.wireType && (type.isMapEntry || !field.excludes(varint)))) {
        push((long) field.index << 32 | (long) valueAt << 1 | (isPacked ? 1 : 0));
        if (field.oneof >= 0 && field(first + field.oneof) != field.index) {
          records[first + field.oneof] = records[top - 1];
        }
      }
    }
  }

  private void dropReplaced(MessageTable type, int first) {
    int kept = first + type.oneofs;
    for (int i = kept; i < top; i++) {
      int oneof = type.fields[field(i)].oneof;
      if (oneof < 0 || offset(i) >= offset(first + oneof)) {
        records[kept++] = records[i];
      }
    }
    top = kept - type.oneofs;
    System.arraycopy(records, first + type.oneofs, records, first, top - first);
  }

  private void push(long record) {
    if (top == records.length) {
      records = Arrays.copyOf(records, top + top / 2);
    }
    records[top++] = record;
  }

  /** The index of a record's field in its {@link MessageTable}. */
  int field(int record) {
    return (int) (records[record] >> 32);
  }

  private int offset(int record) {
    return (int) records[record] >>> 1;
  }

  boolean isPacked(int record) {
    return (records[record] & 1) != 0;
  }

  /** Returns the first record from this one on that belongs to this field or a later one. */
  int find(int fieldIndex, int from) {
    int record = from;
    while (record < top && field(record) < fieldIndex) {
      record++;
    }
    return record;
  }

  /** Moves to a record's value, past its length if it has one. */
  void seek(Field field, int record) {
    at = offset(record);
    end = wire.length;
    if (field.wireType == WIRETYPE_LENGTH_DELIMITED || isPacked(record)) {
      int length = (int) varint();
      end = at + length;
    }
  }

  /** Reads an integer, a boolean or an enum as its value, and floating point as its bits. */
  long number(Field field) {
    long bits =
        switch (field.wireType) {
          case WIRETYPE_FIXED32 -> fixed(Integer.BYTES);
          case WIRETYPE_FIXED64 -> fixed(Long.BYTES);
          default -> varint();
        };
    return switch (field.type) {
      case INT32, SFIXED32, ENUM -> (int) bits;
      case UINT32 -> bits & 0xffff_ffffL;
      case SINT32 -> CodedInputStream.decodeZigZag32((int) bits);
      case SINT64 -> CodedInputStream.decodeZigZag64(bits);
      case BOOL -> bits == 0 ? 0 : 1;
      default -> bits;
    };
  }

  private int tag() {
    long tag = varint();
    if (tag >>> 32 != 0 || tag >>> 3 == 0) {
      throw malformed(
          tag >>> 3 == 0 ? "a field number greater than 0" : "a field tag that fits in 32 bits");
    }
    return (int) tag;
  }

  /** Skips a value; returns it if it is a varint. */
  private long skip(int tag, int depth) {
    switch (tag & 7) {
      case WIRETYPE_VARINT -> {
        return varint();
      }
      case WIRETYPE_FIXED32 -> advance(Integer.BYTES);
      case WIRETYPE_FIXED64 -> advance(Long.BYTES);
      case WIRETYPE_LENGTH_DELIMITED -> advance(varint());
      case WIRETYPE_START_GROUP -> {
        if (depth == JsonSettings.NESTING_MAX) {
          throw malformed("at most " + depth + " nested groups");
        }
        int endTag = tag - WIRETYPE_START_GROUP + WIRETYPE_END_GROUP;
        for (int inner = tag(); inner != endTag; inner = tag()) {
          skip(inner, depth + 1);
        }
      }
      default -> throw malformed("a valid wire type: 0, 1, 2, 3 or 5");
    }
    return 0;
  }

  private void advance(long count) {
    if (count < 0 || count > end - at) {
      throw malformed(Long.toUnsignedString(count) + " more bytes");
    }
    at += (int) count;
  }

  private long fixed(int count) {
    advance(count);
    long bits = 0;
    for (int i = 1; i <= count; i++) {
      bits = bits << Byte.SIZE | (wire[at - i] & 0xff);
    }
    return bits;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      if (at >= end) {
        throw malformed("the rest of a varint");
      }
      byte next = wire[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw malformed("a varint of at most ten bytes");
  }

  private InvalidResponseException malformed(String rule) {
    return new InvalidResponseException("malformed protobuf at byte " + at, rule);
  }
}
