package io.quorate.gateway.internal.json;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import com.google.protobuf.WireFormat;
import io.quorate.gateway.types.Legacy;
import io.quorate.gateway.types.Sample;
import io.quorate.testkit.seed.SeededRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Generates valid messages of any type, and equivalent or damaged encodings of them. */
final class RandomMessages {
  private static final int DEPTH_MAX = 4;
  private static final List<String> TEXTS =
      List.of("", "tea", "茶🍵", "é", "\"", "\\", "/", "<a b='c'>&", "\n\t\0", "\u2028", "7", "NaN");
  private static final List<Long> INTEGERS =
      List.of(0L, 1L, -1L, (1L << 31) - 1, -(1L << 31), Long.MAX_VALUE, Long.MIN_VALUE);
  private static final List<Double> DOUBLES =
      List.of(
          0.0,
          -0.0,
          1e-3,
          1e7,
          1e23,
          Double.MAX_VALUE,
          Double.MIN_VALUE,
          (double) Float.MAX_VALUE,
          Double.NaN,
          Double.NEGATIVE_INFINITY);
  private static final List<Descriptor> PACKED_TYPES =
      List.of(
          Sample.getDescriptor(),
          Sample.getDescriptor(),
          Legacy.getDescriptor(),
          Any.getDescriptor(),
          Timestamp.getDescriptor(),
          Duration.getDescriptor(),
          FieldMask.getDescriptor(),
          Struct.getDescriptor(),
          Value.getDescriptor(),
          Int64Value.getDescriptor(),
          Empty.getDescriptor());
  private static final List<String> FRAGMENTS =
      List.of(
          "0", "9", "-", "+", ".", "e", "E5", ".0", ",", ":", "\"", "{", "}", "[", "]", " ", "\\",
          "\\u00e9", "\\ud83c", "null", "true", "=", "Z", "s");

  private final SeededRandom random;

  RandomMessages(SeededRandom random) {
    this.random = random;
  }

  Sample sample() throws IOException {
    return Sample.parseFrom(message(Sample.getDescriptor(), 0).toByteString());
  }

  private Message message(Descriptor type, int depth) {
    int nanos = random.below(1_000_000_000);
    nanos -= nanos % random.pick(List.of(1, 1_000, 1_000_000, 1_000_000_000));
    int sign = random.chance(0.5) ? 1 : -1;
    return switch (type.getFullName()) {
      case "google.protobuf.Timestamp" ->
          Timestamp.newBuilder()
              .setSeconds(Math.floorMod(integer(), 315_537_897_600L) - 62_135_596_800L)
              .setNanos(nanos)
              .build();
      case "google.protobuf.Duration" ->
          Duration.newBuilder()
              .setSeconds(sign * Math.floorMod(integer(), 315_576_000_001L))
              .setNanos(sign * nanos)
              .build();
      case "google.protobuf.FieldMask" ->
          FieldMask.newBuilder()
              .addAllPaths(List.of("a", "one_sample.by_int32", "b_c_d").subList(random.below(4), 3))
              .build();
      case "google.protobuf.Any" ->
          depth > DEPTH_MAX || random.chance(0.1)
              ? Any.getDefaultInstance()
              : Any.pack(message(random.pick(PACKED_TYPES), depth + 1));
      case "google.protobuf.Value" -> jsonValue(type, depth);
      default -> fields(type, depth);
    };
  }

  private Message jsonValue(Descriptor type, int depth) {
    FieldDescriptor kind = random.pick(type.getFields());
    Object value = value(kind, depth - 1);
    return DynamicMessage.newBuilder(type)
        .setField(kind, value instanceof Double number && !Double.isFinite(number) ? 1.5 : value)
        .build();
  }

  private Message fields(Descriptor type, int depth) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    double chance =
        depth > DEPTH_MAX
            ? 0
            : Math.min(0.6, (depth == 0 ? 10.0 : 3) / (type.getFields().size() + 1));
    for (FieldDescriptor field : type.getFields()) {
      if (!field.isRequired() && !random.chance(chance)) {
        continue;
      }
      if (!field.isRepeated()) {
        message.setField(field, value(field, depth));
        continue;
      }
      Set<Object> keys = new HashSet<>();
      for (int i = random.below(4); i >= 0; i--) {
        if (field.isMapField()) {
          DynamicMessage.Builder entry = DynamicMessage.newBuilder(field.getMessageType());
          List<FieldDescriptor> parts = field.getMessageType().getFields();
          parts.forEach(part -> entry.setField(part, value(part, depth)));
          if (keys.add(entry.getField(parts.getFirst()))) {
            message.addRepeatedField(field, entry.build());
          }
        } else {
          message.addRepeatedField(field, value(field, depth));
        }
      }
    }
    return message.build();
  }

  private Object value(FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case INT -> (int) integer();
      case LONG -> integer();
      case FLOAT -> (float) floating();
      case DOUBLE -> floating();
      case BOOLEAN -> random.chance(0.5);
      case STRING -> random.pick(TEXTS) + random.pick(TEXTS).repeat(random.chance(0.05) ? 50 : 1);
      case BYTE_STRING -> ByteString.copyFrom(random.bytes(random.below(8)));
      case ENUM -> {
        EnumDescriptor type = field.getEnumType();
        yield type.getName().equals("Color")
            ? type.findValueByNumberCreatingIfUnknown(random.between(-2, 3))
            : random.pick(type.getValues());
      }
      case MESSAGE -> message(field.getMessageType(), depth + 1);
    };
  }

  private long integer() {
    return random.chance(0.3) ? random.pick(INTEGERS) : random.nextLong() >> random.below(64);
  }

  private double floating() {
    double bits = Double.longBitsToDouble(random.nextLong());
    return switch (random.below(4)) {
      case 0 -> random.pick(DOUBLES);
      case 1 -> Double.isNaN(bits) ? 1 : bits;
      default -> (double) integer() / Math.pow(10, random.below(12));
    };
  }

  /**
   * Reorders the fields at all levels, repeats some, splits messages in two, and adds unknown
   * fields, an extension and undeclared enum values.
   */
  ByteString shuffled(Descriptor type, ByteString wire) throws IOException {
    return ByteString.copyFrom(shuffledRecords(type, wire));
  }

  private List<ByteString> shuffledRecords(Descriptor type, ByteString wire) throws IOException {
    List<ByteString> records = new ArrayList<>();
    CodedInputStream in = wire.newCodedInput();
    while (!in.isAtEnd()) {
      int start = in.getTotalBytesRead();
      int tag = in.readTag();
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        List<ByteString> inner = shuffledRecords(field.getMessageType(), in.readBytes());
        int cut = field.isRepeated() ? 0 : random.below(inner.size() + 1);
        if (cut > 0) {
          records.add(delimited(field.getNumber(), inner.subList(0, cut)));
        }
        records.add(delimited(field.getNumber(), inner.subList(cut, inner.size())));
      } else {
        in.skipField(tag);
        records.add(wire.substring(start, in.getTotalBytesRead()));
      }
      if (random.chance(0.1)) {
        records.add(records.getLast());
      }
    }
    if (random.chance(0.3)) {
      records.add(delimited(random.pick(List.of(100, 1_000)), List.of()));
    }
    for (FieldDescriptor field : type.getFields()) {
      boolean isEnum = field.getType() == FieldDescriptor.Type.ENUM;
      // DynamicMessage keeps a map entry whose closed enum value is unknown, against the rules.
      if (isEnum && !type.getName().equals("SizesByNameEntry") && random.chance(0.05)) {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 32);
        out.writeEnum(field.getNumber(), random.below(7));
        out.flush();
        records.add(bytes.toByteString());
      }
    }
    return random.shuffled(records);
  }

  static ByteString delimited(int number, List<ByteString> parts) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 32);
    out.writeBytes(number, ByteString.copyFrom(parts));
    out.flush();
    return bytes.toByteString();
  }

  /** Inserts, replaces or removes a few bytes, or cuts off the end. */
  ByteString damaged(ByteString whole) {
    int at = random.below(whole.size() + 1);
    ByteString inserted =
        switch (random.below(4)) {
          case 0 -> ByteString.copyFrom(random.bytes(1));
          case 1 -> whole.substring(Math.max(0, at - random.below(20)), at);
          default -> ByteString.copyFromUtf8(random.pick(FRAGMENTS));
        };
    int rest = random.chance(0.05) ? whole.size() : Math.min(whole.size(), at + random.below(2));
    return whole.substring(0, at).concat(inserted).concat(whole.substring(rest));
  }
}
