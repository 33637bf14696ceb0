package io.quorate.gateway.internal.json;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.quorate.gateway.internal.json.PlainFields.Field;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * From the wire format straight to the text that {@code JsonFormat} would write, for {@link
 * PlainFields} in the order of their numbers. It gives up at anything else. Methods say whether
 * they got through.
 */
final class PlainWriter {
  private final CodedInputStream wire;
  private final StringBuilder json = new StringBuilder(128);

  private PlainWriter(byte[] message) {
    wire = CodedInputStream.newInstance(message);
  }

  /** The JSON, or null if the message is not plain. */
  static @Nullable String write(PlainFields fields, byte[] message) {
    PlainWriter writer = new PlainWriter(message);
    try {
      return writer.object(fields, 0) ? writer.json.toString() : null;
    } catch (IOException malformed) {
      return null;
    }
  }

  /** {@code JsonFormat} also escapes what means something in HTML or ends a line in JavaScript. */
  static boolean needsNoEscape(int c) {
    return switch (c) {
      case '"', '\\', '<', '>', '&', '=', '\'', 0x7f, 0x2028, 0x2029 -> false;
      default -> c >= ' ';
    };
  }

  private boolean object(PlainFields fields, int depth) throws IOException {
    json.append('{');
    int before = 0;
    int tag = wire.readTag();
    while (tag != 0) {
      int number = WireFormat.getTagFieldNumber(tag);
      Field field = fields.numbered(number);
      if (field == null
          || number <= before
          || depth > PlainFields.DEPTH_MAX
          || WireFormat.getTagWireType(tag) != field.descriptor().getLiteType().getWireType()) {
        return false;
      }
      boolean isList = field.descriptor().isRepeated();
      json.append(before == 0 ? "" : ",").append(field.label()).append(isList ? "[" : "");
      int own = tag;
      do {
        if (!value(field, depth)) {
          return false;
        }
        tag = wire.readTag();
        if (isList) {
          json.append(tag == own ? ',' : ']');
        }
      } while (isList && tag == own);
      before = number;
    }
    json.append('}');
    return true;
  }

  private boolean value(Field field, int depth) throws IOException {
    if (field.type() == FieldDescriptor.Type.MESSAGE) {
      int outer = wire.pushLimit(wire.readRawVarint32());
      boolean isWritten = object(requireNonNull(field.inner()), depth + 1);
      wire.popLimit(outer);
      return isWritten;
    }
    return field.type() == FieldDescriptor.Type.STRING ? string(field) : number(field);
  }

  private boolean string(Field field) throws IOException {
    String text = wire.readStringRequireUtf8();
    for (int i = 0; i < text.length(); i++) {
      if (!needsNoEscape(text.charAt(i))) {
        return false;
      }
    }
    json.append('"').append(text).append('"');
    return !text.isEmpty() || showsDefault(field);
  }

  private boolean number(Field field) throws IOException {
    boolean isWide =
        field.type() == FieldDescriptor.Type.INT64 || field.type() == FieldDescriptor.Type.BOOL;
    long value = isWide ? wire.readInt64() : wire.readInt32();
    switch (field.type()) {
      case INT64 -> json.append('"').append(value).append('"');
      case INT32 -> json.append(value);
      case BOOL -> json.append(value != 0);
      default -> {
        EnumValueDescriptor known = field.descriptor().getEnumType().findValueByNumber((int) value);
        if (known == null) {
          return false;
        }
        json.append('"').append(known.getName()).append('"');
      }
    }
    return value != 0 || showsDefault(field);
  }

  private static boolean showsDefault(Field field) {
    return field.descriptor().isRepeated() || field.descriptor().hasPresence();
  }
}
