package io.quorate.gateway.internal.json;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.gateway.internal.json.JsonInput.Token;
import java.nio.ByteBuffer;
import java.util.Base64;

/** Converts the current JSON token to the wire value of a scalar or enum field. */
final class ScalarReader {
  private static final long UNKNOWN_ENUM = Long.MIN_VALUE;

  private final Decimal decimal = new Decimal();

  /**
   * Writes the value with its tag.
   *
   * @param isText whether the token is a map key or a parameter, in which booleans are strings
   */
  void write(Field field, JsonInput in, boolean isText, WireOutput out) {
    if (field.type == FieldDescriptor.Type.STRING) {
      in.expect(Token.STRING, "a string");
      out.delimited(field.number, in.end - in.start);
      out.put(in.text, in.start, in.end);
    } else if (field.type == FieldDescriptor.Type.BYTES) {
      base64(field, in, out);
    } else {
      out.tag(field.number, field.wireType);
      out.number(field.wireType, bits(field, in, isText));
    }
  }

  /** Returns the varint or the fixed-width bits of a field that is neither string nor bytes. */
  long bits(Field field, JsonInput in, boolean isText) {
    return switch (field.type) {
      case INT32, SFIXED32 -> int32(in);
      case SINT32 -> Integer.toUnsignedLong(CodedOutputStream.encodeZigZag32(int32(in)));
      case UINT32, FIXED32 -> integer(in, "a uint32", 0, 0xffff_ffffL);
      case INT64, SFIXED64 -> int64(in);
      case SINT64 -> CodedOutputStream.encodeZigZag64(int64(in));
      case UINT64, FIXED64 -> integer(in, "a uint64", 0, -1);
      case FLOAT -> Float.floatToIntBits((float) floating(in, true));
      case DOUBLE -> Double.doubleToLongBits(floating(in, false));
      case BOOL -> bool(in, isText);
      case ENUM -> knownEnum(field, in);
      case STRING, BYTES, MESSAGE, GROUP -> throw new AssertionError(field.type);
    };
  }

  private int int32(JsonInput in) {
    return (int) integer(in, "an int32", Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private long int64(JsonInput in) {
    return integer(in, "an int64", Long.MIN_VALUE, Long.MAX_VALUE);
  }

  private long integer(JsonInput in, String type, long min, long max) {
    if (decimal.parse(in) && decimal.isInteger(min, max)) {
      return decimal.toLong();
    }
    throw new InvalidRequestException(
        "",
        "Not %s value: %s (expected: an integer from %s to %s)"
            .formatted(type, in.shown(), min, Long.toUnsignedString(max)));
  }

  private double floating(JsonInput in, boolean isFloat) {
    if (decimal.parse(in)) {
      double value = isFloat ? decimal.toFloat(in) : decimal.toDouble(in);
      if (Double.isFinite(value)) {
        return value;
      }
    } else if (in.is("NaN") || in.is("Infinity") || in.is("-Infinity")) {
      return Double.parseDouble(in.asString());
    }
    throw in.wrong("a number in the range of a " + (isFloat ? "float" : "double"));
  }

  private static long bool(JsonInput in, boolean isText) {
    if (in.token == Token.TRUE || (isText && in.is("true"))) {
      return 1;
    }
    if (in.token == Token.FALSE || (isText && in.is("false"))) {
      return 0;
    }
    throw in.wrong("true or false");
  }

  private long knownEnum(Field field, JsonInput in) {
    long number = enumNumber(field, in);
    if (number == UNKNOWN_ENUM) {
      throw in.wrong("a value of " + field.descriptor.getEnumType().getFullName());
    }
    return number;
  }

  /** Whether the token could be a value that a later version of the field's enum declares. */
  boolean isUnknownEnum(Field field, JsonInput in) {
    return field.type == FieldDescriptor.Type.ENUM
        && (in.token == Token.STRING || in.token == Token.NUMBER)
        && enumNumber(field, in) == UNKNOWN_ENUM;
  }

  private long enumNumber(Field field, JsonInput in) {
    EnumValueDescriptor named = in.token == Token.STRING ? field.values().find(in) : null;
    if (named != null) {
      return named.getNumber();
    }
    if (decimal.parse(in)) {
      int number = int32(in);
      return field.excludes(number) ? UNKNOWN_ENUM : number;
    }
    return in.token == Token.NULL && field.isNullable ? 0 : UNKNOWN_ENUM;
  }

  /** Accepts the standard and the URL-safe alphabet, each with or without padding. */
  private static void base64(Field field, JsonInput in, WireOutput out) {
    String rule = "a base64 string";
    in.expect(Token.STRING, rule);
    boolean isUrlSafe = false;
    for (int i = in.start; i < in.end; i++) {
      isUrlSafe |= in.text[i] == '-' || in.text[i] == '_';
    }
    ByteBuffer data;
    try {
      data =
          (isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder())
              .decode(ByteBuffer.wrap(in.text, in.start, in.end - in.start));
    } catch (IllegalArgumentException e) {
      throw in.wrong(rule);
    }
    out.delimited(field.number, data.limit());
    out.put(data.array(), data.arrayOffset(), data.arrayOffset() + data.limit());
  }
}
