package io.quorate.gateway.internal.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a message that {@link PlainReader} and {@link PlainWriter} translate: strings,
 * {@code int32}, {@code int64}, booleans, enums and messages, also repeated. Immutable once made.
 */
final class PlainFields {
  /** Deeper messages are left to {@code JsonFormat}, which has the limit. */
  static final int DEPTH_MAX = 8;

  /**
   * A field.
   *
   * @param label its name in JSON, with quotes and colon
   * @param inner the fields of its message, if it has one
   */
  record Field(
      FieldDescriptor descriptor,
      FieldDescriptor.Type type,
      String label,
      @Nullable PlainFields inner) {}

  private final Map<String, Field> byName = new HashMap<>();
  private final Map<Integer, Field> byNumber = new HashMap<>();

  private PlainFields() {}

  /** Null for a message with a form of its own in JSON, or with rules of proto2. */
  static @Nullable PlainFields of(Descriptor message) {
    return of(message, new HashMap<>());
  }

  private static @Nullable PlainFields of(Descriptor message, Map<Descriptor, PlainFields> known) {
    if (isWellKnown(message.getFile())
        || message.getFields().stream().anyMatch(FieldDescriptor::isRequired)) {
      return null;
    }
    PlainFields fields = known.get(message);
    if (fields == null) {
      fields = new PlainFields();
      known.put(message, fields);
      for (FieldDescriptor each : message.getFields()) {
        PlainFields inner =
            each.getType() == FieldDescriptor.Type.MESSAGE
                ? of(each.getMessageType(), known)
                : null;
        Field field = new Field(each, each.getType(), '"' + each.getJsonName() + "\":", inner);
        // As in JsonFormat, of two fields with one name the later one counts.
        fields.byName.remove(each.getName());
        fields.byName.remove(each.getJsonName());
        if (isPlain(field)) {
          fields.byName.put(each.getName(), field);
          fields.byName.put(each.getJsonName(), field);
          fields.byNumber.put(each.getNumber(), field);
        }
      }
    }
    return fields;
  }

  private static boolean isWellKnown(FileDescriptor file) {
    return file.getPackage().equals("google.protobuf") || file.getPackage().equals("google.api");
  }

  private static boolean isPlain(Field field) {
    FieldDescriptor descriptor = field.descriptor;
    return descriptor.getRealContainingOneof() == null
        && !descriptor.isMapField()
        && descriptor.getIndex() < Long.SIZE
        && descriptor.getJsonName().chars().allMatch(PlainWriter::needsNoEscape)
        && switch (field.type) {
          case STRING, INT32, INT64, BOOL -> true;
          case ENUM -> !isWellKnown(descriptor.getEnumType().getFile());
          default -> field.inner != null;
        };
  }

  @Nullable Field named(String name) {
    return byName.get(name);
  }

  @Nullable Field numbered(int number) {
    return byNumber.get(number);
  }
}
