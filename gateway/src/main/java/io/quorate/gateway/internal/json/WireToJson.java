package io.quorate.gateway.internal.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Converts one message from the wire format to JSON, by the proto3 JSON mapping. The parameters
 * {@code from} and {@code to} delimit the records of one field in the {@link WireInput}.
 *
 * <p>Fields may arrive in any order. For a singular field, a oneof or a map key the last value
 * wins, and the parts of a split message are merged. Unknown fields and undeclared values of closed
 * enums are omitted. In a {@code FieldMask}, capital letters in a path are kept, whereas {@code
 * JsonFormat} lowers them.
 *
 * <p>The conversion fails if the response is malformed or truncated, has invalid UTF-8 in a string
 * (also in proto2), lacks a required field, or has a value without a JSON form: NaN or infinity in
 * a {@code Value}, a timestamp or duration out of range, or an {@code Any} of an unknown type.
 *
 * <p>Conversion time is linear in the size of the message, apart from sorting map keys and fields
 * that arrive out of order. The content of a group is scanned once for each group around it.
 */
final class WireToJson {
  /** A level of JSON in a {@code Struct} takes two messages, so any accepted request fits. */
  private static final int DEPTH_MAX = 3 * JsonSettings.NESTING_MAX;

  private static final int TYPE_URL_CHARS_SHOWN = 200;

  private final JsonSettings settings;
  private final WireInput in;
  private final JsonOutput out;
  private final MapKeys keys = new MapKeys(bytes -> {});
  private final boolean keepsUnreadableAny;
  private int depth;

  /**
   * Prepares the conversion.
   *
   * @param keepsUnreadableAny whether an {@code Any} that cannot be converted is written in base64
   *     instead of failing the message
   */
  WireToJson(JsonSettings settings, byte[] wire, boolean keepsUnreadableAny) {
    this.settings = settings;
    this.in = new WireInput(wire);
    this.out = new JsonOutput(wire.length);
    this.keepsUnreadableAny = keepsUnreadableAny;
  }

  /** Converts the message, or only one field of it. */
  ByteString convert(MessageTable type, @Nullable Field only) {
    if (only == null) {
      message(type, null, 0, 0, false);
    } else {
      int from = in.find(only.index, in.index(type, null, 0, 0));
      int to = in.find(only.index + 1, from);
      if (from == to && only.isMessage && !only.isRepeated && only.message().hasRequired) {
        out.ascii("{}");
      } else {
        field(only, from, to);
      }
    }
    return out.toByteString();
  }

  /**
   * Writes the message that the records of a field merge into.
   *
   * @param isInline whether only the members are written, into the object of an {@code Any}
   */
  private void message(
      MessageTable type, @Nullable Field holder, int from, int to, boolean isInline) {
    if (++depth > DEPTH_MAX) {
      throw new InvalidResponseException(
          "is nested too deeply", "at most " + DEPTH_MAX + " levels");
    }
    int first = in.index(type, holder, from, to);
    switch (type.form) {
      case OBJECT -> {
        out.ascii(isInline ? "" : "{");
        members(type, first);
        out.ascii(isInline ? "" : "}");
      }
      case ANY -> any(type, first);
      case TIMESTAMP -> TimeText.writeTimestamp(last(type, 0, first), last(type, 1, first), out);
      case DURATION -> TimeText.writeDuration(last(type, 0, first), last(type, 1, first), out);
      case FIELD_MASK -> fieldMask(type.fields[0], first);
      case WRAPPER, STRUCT, LIST -> field(type.fields[0], first, in.top);
      case VALUE -> jsonValue(type, first);
    }
    in.top = first;
    depth--;
  }

  /**
   * Finds the last value of a singular field in the message on top of the stack. Returns a number,
   * or 0 by default; leaves a string, empty by default, in {@code in.wire[in.at, in.end)}.
   */
  private long last(MessageTable type, int index, int first) {
    Field field = type.fields[index];
    int record = in.find(index + 1, first) - 1;
    if (record < first || in.field(record) != index) {
      in.end = in.at;
      return 0;
    }
    in.seek(field, record);
    return field.type == FieldDescriptor.Type.STRING || field.type == FieldDescriptor.Type.BYTES
        ? 0
        : in.number(field);
  }

  private void members(MessageTable type, int first) {
    boolean visitsAbsent = settings.writesDefaults() || type.hasRequired;
    int from = first;
    for (int index = 0; visitsAbsent ? index < type.fields.length : from < in.top; index++) {
      Field field = type.fields[visitsAbsent ? index : in.field(from)];
      int to = in.find(field.index + 1, from);
      try {
        member(field, from, to);
      } catch (InvalidResponseException e) {
        throw e.within(field.descriptor.getName());
      }
      from = to;
    }
  }

  private void member(Field field, int from, int to) {
    if (from == to && field.hasPresence) {
      if (field.descriptor.isRequired()) {
        throw new InvalidResponseException("is missing", "a value, because the field is required");
      }
      return;
    }
    int before = out.size();
    byte[] label = settings.usesProtoNames() ? field.protoLabel : field.jsonLabel;
    out.separate();
    out.put(label, 0, label.length);
    if (!field(field, from, to) && !field.hasPresence && !settings.writesDefaults()) {
      out.truncate(before);
    }
  }

  /** Writes the value of a field, and returns false if it is zero or empty. */
  private boolean field(Field field, int from, int to) {
    if (!field.isRepeated) {
      return single(field, from, to);
    }
    int before = out.size();
    if (field.isMap) {
      map(field, from, to);
    } else {
      list(field, from, to);
    }
    return out.size() > before + 2;
  }

  private boolean single(Field field, int from, int to) {
    if (field.isMessage) {
      message(field.message(), field, from, to, false);
      return true;
    }
    if (from == to) {
      defaultValue(field);
      return false;
    }
    in.seek(field, to - 1);
    if (field.type == FieldDescriptor.Type.STRING || field.type == FieldDescriptor.Type.BYTES) {
      text(field, in.wire, in.at, in.end);
      return in.at < in.end;
    }
    long value = in.number(field);
    number(field, value);
    return value != 0;
  }

  private void defaultValue(Field field) {
    switch (field.descriptor.getDefaultValue()) {
      case String text -> text(field, ByteString.copyFromUtf8(text));
      case ByteString data -> text(field, data);
      case Float value -> out.floating(value, true);
      case Double value -> out.floating(value, false);
      case Boolean value -> number(field, value ? 1 : 0);
      case EnumValueDescriptor value -> number(field, value.getNumber());
      case Object value -> number(field, ((Number) value).longValue());
    }
  }

  private void text(Field field, ByteString value) {
    text(field, value.toByteArray(), 0, value.size());
  }

  private void text(Field field, byte[] bytes, int start, int end) {
    if (field.type == FieldDescriptor.Type.STRING) {
      out.string(bytes, start, end);
    } else {
      out.base64(bytes, start, end);
    }
  }

  private void number(Field field, long value) {
    switch (field.type) {
      case INT64, SINT64, SFIXED64 -> out.put('"').integer(value).put('"');
      case UINT64, FIXED64 -> out.put('"').ascii(Long.toUnsignedString(value)).put('"');
      case UINT32, FIXED32 -> out.integer(value & 0xffff_ffffL);
      case FLOAT -> out.floating(Float.intBitsToFloat((int) value), true);
      case DOUBLE -> out.floating(Double.longBitsToDouble(value), false);
      case BOOL -> out.ascii(value == 0 ? "false" : "true");
      case ENUM -> {
        EnumValueDescriptor known = field.descriptor.getEnumType().findValueByNumber((int) value);
        if (field.isNullable) {
          out.ascii("null");
        } else if (known == null) {
          out.integer(value);
        } else {
          out.put('"').ascii(known.getName()).put('"');
        }
      }
      default -> out.integer(value);
    }
  }

  private void list(Field field, int from, int to) {
    out.put('[');
    for (int record = from; record < to; record++) {
      if (in.isPacked(record)) {
        in.seek(field, record);
        while (in.at < in.end) {
          long value = in.number(field);
          if (!field.excludes(value)) {
            out.separate();
            number(field, value);
          }
        }
      } else {
        out.separate();
        single(field, record, record + 1);
      }
    }
    out.put(']');
  }

  /** Of the entries with the same key, only the last one is written. */
  private void map(Field map, int from, int to) {
    MessageTable entry = map.message();
    Field key = entry.fields[0];
    BitSet dropped = new BitSet(0);
    int firstKey = keys.open();
    for (int record = from; record < to; record++) {
      int first = in.index(entry, map, record, record + 1);
      if (entry.fields[1].isClosedEnum && entry.fields[1].excludes(last(entry, 1, first))) {
        dropped.set(record - from);
      } else if (key.type == FieldDescriptor.Type.STRING) {
        last(entry, 0, first);
        keys.add(in.wire, in.at, in.end, record);
      } else {
        keys.add(last(entry, 0, first), record);
      }
      in.top = first;
    }
    keys.close(firstKey, record -> key(map, record), record -> dropped.set(record - from));
    boolean needsQuotes =
        switch (key.descriptor.getJavaType()) {
          case INT, BOOLEAN -> true;
          default -> false;
        };
    out.put('{');
    for (int record = from; record < to; record++) {
      if (!dropped.get(record - from)) {
        int first = in.index(entry, map, record, record + 1);
        int valueFrom = in.find(1, first);
        out.separate();
        out.ascii(needsQuotes ? "\"" : "");
        field(key, first, valueFrom);
        out.ascii(needsQuotes ? "\":" : ":");
        field(entry.fields[1], valueFrom, in.top);
        in.top = first;
      }
    }
    out.put('}');
  }

  private Object key(Field map, int record) {
    int first = in.index(map.message(), map, record, record + 1);
    long number = last(map.message(), 0, first);
    in.top = first;
    return map.message().fields[0].type == FieldDescriptor.Type.STRING
        ? new String(in.wire, in.at, in.end - in.at, ISO_8859_1)
        : number;
  }

  private void jsonValue(MessageTable type, int first) {
    if (first == in.top) {
      out.ascii("null");
      return;
    }
    Field kind = type.fields[in.field(first)];
    double number =
        kind.type == FieldDescriptor.Type.DOUBLE
            ? Double.longBitsToDouble(last(type, kind.index, first))
            : 0;
    if (!Double.isFinite(number)) {
      throw new InvalidResponseException(
          Double.toString(number), "a finite number in a google.protobuf.Value");
    }
    field(kind, first, in.top);
  }

  private void fieldMask(Field paths, int first) {
    int start = out.put('"').size();
    for (int record = first; record < in.top; record++) {
      in.seek(paths, record);
      if (in.at < in.end) {
        out.ascii(out.size() > start ? "," : "");
        FieldMasks.writePath(in.wire, in.at, in.end, out);
      }
    }
    out.put('"');
  }

  private void any(MessageTable any, int first) {
    last(any, 1, first);
    boolean isEmpty = in.at == in.end;
    last(any, 0, first);
    if (isEmpty && in.at == in.end) {
      out.ascii("{}");
      return;
    }
    String url = new String(in.wire, in.at, in.end - in.at, UTF_8);
    out.ascii("{\"@type\":").string(in.wire, in.at, in.end);
    int to = in.top;
    int from = Math.max(in.find(1, first), to - 1);
    int before = out.size();
    int depthBefore = depth;
    try {
      content(url, any.fields[1], from, to);
    } catch (InvalidResponseException e) {
      if (!keepsUnreadableAny) {
        throw e;
      }
      in.top = to;
      depth = depthBefore;
      out.truncate(before);
      out.ascii(",\"@bytes\":");
      field(any.fields[1], from, to);
    }
    out.put('}');
  }

  private void content(String url, Field value, int from, int to) {
    MessageTable type = settings.types().find(url);
    if (type == null) {
      throw new InvalidResponseException(
          '"' + url.substring(0, Math.min(url.length(), TYPE_URL_CHARS_SHOWN)) + '"',
          "the URL of a type in the service's descriptors");
    }
    out.ascii(type.form == JsonForm.OBJECT ? "" : ",\"value\":");
    message(type, value, from, to, true);
  }
}
