package io.quorate.gateway.internal.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import io.quorate.gateway.types.Sample;
import io.quorate.gateway.types.TypesProto;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares the transcoder with {@code JsonFormat}, for {@link Sample} and one choice of options.
 */
final class Oracle {
  static final JsonSettings SETTINGS = JsonSettings.ofFiles(List.of(TypesProto.getDescriptor()));
  private static final JsonFormat.TypeRegistry TYPES =
      JsonFormat.TypeRegistry.newBuilder().add(Sample.getDescriptor()).build();

  /** The rules that {@code JsonFormat} does not enforce; {@link StrictMappingTest} has examples. */
  private static final List<String> STRICTER =
      List.of(
          "(expected: UTF-8",
          "(expected: a complete surrogate pair)",
          "is given more than once",
          "an array (expected: ",
          "(expected: a string",
          "(expected: true or false)",
          "(expected: a base64 string)",
          "(expected: a number in the range of",
          "(expected: a valid RFC 3339",
          "(expected: seconds with",
          "(expected: @type and value)",
          "value: is missing");

  /**
   * Protobuf's parser replaces invalid UTF-8 in proto2, cuts tags and lengths to 32 bits, and may
   * ignore the continuation bit in the tenth byte of a varint.
   */
  private static final Pattern STRICTER_WIRE =
      Pattern.compile(
          "expected: (UTF-8|a field tag that fits in 32 bits|a varint of at most ten|\\d{10,} more"
              + " bytes)");

  static final Parser<DynamicMessage> DYNAMIC =
      DynamicMessage.getDefaultInstance(Sample.getDescriptor()).getParserForType();

  /** Valid in a number that is or rounds to zero, but beyond {@code BigDecimal}. */
  private static final Pattern HUGE_EXPONENT = Pattern.compile("\\d[eE][-+]?\\d{10}");

  private static final JsonMapper STRICT_JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  final JsonFormat.Printer printer;
  private final JsonFormat.Parser parser;
  private final boolean ignoresUnknown;
  private final RequestReader reader;
  private final ResponseWriter writer;

  /** The three lowest bits choose the options. */
  Oracle(int options) {
    JsonSettings settings =
        SETTINGS.with((options & 1) != 0, Set.of(), (options & 2) != 0, (options & 4) != 0, false);
    JsonFormat.Printer plain =
        JsonFormat.printer().usingTypeRegistry(TYPES).omittingInsignificantWhitespace();
    JsonFormat.Printer full =
        settings.writesDefaults() ? plain.alwaysPrintFieldsWithNoPresence() : plain;
    printer = settings.usesProtoNames() ? full.preservingProtoFieldNames() : full;
    JsonFormat.Parser strict = JsonFormat.parser().usingTypeRegistry(TYPES);
    ignoresUnknown = settings.ignoresUnknown();
    parser = ignoresUnknown ? strict.ignoringUnknownFields() : strict;
    reader = RequestReader.of(Sample.getDescriptor(), "*", List.of(), settings);
    writer = new ResponseWriter(Sample.getDescriptor(), "", settings);
  }

  byte[] read(ByteString json) {
    return reader.read(Map.of(), "", "", json);
  }

  String write(ByteString wire) throws InvalidProtocolBufferException {
    ByteString json = writer.write(wire.toByteArray()).data();
    assertThat(json.isValidUtf8()).isTrue();
    return json.toStringUtf8();
  }

  @Nullable Sample parsedByJsonFormat(ByteString json) {
    try {
      DynamicMessage.Builder message = DynamicMessage.newBuilder(Sample.getDescriptor());
      parser.merge(json.toStringUtf8(), message);
      return Sample.parseFrom(message.build().toByteString());
    } catch (InvalidProtocolBufferException | UninitializedMessageException e) {
      return null;
    }
  }

  /** Checks any JSON, valid or not, and returns whether the transcoder accepts it. */
  boolean checkJson(ByteString json) throws InvalidProtocolBufferException {
    Sample expected = parsedByJsonFormat(json);
    byte[] wire;
    try {
      wire = read(json);
    } catch (InvalidRequestException e) {
      String why = String.valueOf(e.getMessage());
      // With unknown fields ignored, JsonFormat also drops any invalid value of an enum.
      boolean isInvalidEnum =
          ignoresUnknown && (why.contains("expected: a value of") || why.contains("Not an int32"));
      if (expected != null
          && !isInvalidEnum
          && STRICTER.stream().noneMatch(why::contains)
          && isJson(json)) {
        throw new AssertionError("rejected with " + why + ": " + json.toStringUtf8(), e);
      }
      return false;
    }
    if (expected != null) {
      assertSame(Sample.parseFrom(wire), expected, true);
    } else if (!json.isEmpty() && !HUGE_EXPONENT.matcher(json.toStringUtf8()).find()) {
      throw new AssertionError("only JsonFormat rejects " + json.toStringUtf8());
    }
    return true;
  }

  /** Whether Jackson reads the text as one JSON value without duplicate names. */
  private static boolean isJson(ByteString json) {
    try {
      return !STRICT_JSON.readTree(json.toByteArray()).isMissingNode();
    } catch (JacksonException e) {
      return false;
    }
  }

  static void assertSame(Message actual, Message expected, boolean dropsZeroSign)
      throws InvalidProtocolBufferException {
    if (!actual.equals(expected)) {
      assertThat(normalized(actual, dropsZeroSign)).isEqualTo(normalized(expected, dropsZeroSign));
    }
  }

  /** Checks any bytes, and returns whether they are a message that {@code JsonFormat} prints. */
  boolean checkWire(ByteString wire) {
    String expected = printed(wire);
    String json;
    try {
      json = write(wire);
    } catch (InvalidProtocolBufferException e) {
      if (expected != null && !STRICTER_WIRE.matcher(String.valueOf(e.getMessage())).find()) {
        throw new AssertionError("rejected with " + e.getMessage() + ": " + expected, e);
      }
      return false;
    }
    // Values that a later one replaces are not validated, so protobuf's parser may reject more.
    if (expected == null || isSameJson(json, expected)) {
      return expected != null;
    }
    // A mask path with capitals has no JSON form, and JsonFormat lowers them.
    boolean hasMask = json.contains("Mask") || json.contains("_mask");
    if (!comparable(json, hasMask).equals(comparable(expected, hasMask))) {
      assertThat(json).isEqualTo(expected);
    }
    return true;
  }

  /**
   * Leaves out the map with closed enum values: {@code DynamicMessage} keeps an entry with an
   * undeclared value, which the specification and generated classes treat as an unknown field.
   */
  private static JsonNode comparable(String json, boolean ignoresCase) {
    JsonNode tree =
        JsonMapper.shared().readTree(ignoresCase ? json.toLowerCase(Locale.ROOT) : json);
    removeClosedEnumMaps(tree);
    return tree;
  }

  private static void removeClosedEnumMaps(JsonNode node) {
    if (node instanceof ObjectNode object) {
      object.remove(List.of("sizesByName", "sizesbyname", "sizes_by_name"));
    }
    node.forEach(Oracle::removeClosedEnumMaps);
  }

  private @Nullable String printed(ByteString wire) {
    try {
      return printer.print(DYNAMIC.parseFrom(wire));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return null;
    }
  }

  private static boolean isSameJson(String one, String other) {
    return one.equals(other)
        || JsonMapper.shared().readTree(one).equals(JsonMapper.shared().readTree(other));
  }

  /**
   * Serializes the content of each {@code Any} again, so that equal contents have equal bytes.
   *
   * @param dropsZeroSign whether -0.0 becomes 0.0, as it may in {@code JsonFormat}'s parser
   */
  private static Message normalized(Message message, boolean dropsZeroSign)
      throws InvalidProtocolBufferException {
    Descriptor type = message.getDescriptorForType();
    DynamicMessage.Builder result = DynamicMessage.newBuilder(type);
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      FieldDescriptor field = entry.getKey();
      if (entry.getValue() instanceof List<?> values) {
        for (Object value : values) {
          result.addRepeatedField(field, normalizedValue(value, dropsZeroSign));
        }
      } else if (field.getFullName().equals("google.protobuf.Any.value")) {
        String url = (String) message.getField(type.findFieldByNumber(1));
        Descriptor packed = TYPES.find(url.substring(url.lastIndexOf('/') + 1));
        Message content = DynamicMessage.parseFrom(packed, (ByteString) entry.getValue());
        result.setField(field, normalized(content, dropsZeroSign).toByteString());
      } else {
        result.setField(field, normalizedValue(entry.getValue(), dropsZeroSign));
      }
    }
    if (type.getOptions().getMapEntry()) {
      type.getFields().forEach(field -> result.setField(field, result.getField(field)));
    }
    return result.build();
  }

  private static Object normalizedValue(Object value, boolean dropsZeroSign)
      throws InvalidProtocolBufferException {
    return switch (value) {
      case Message message -> normalized(message, dropsZeroSign);
      case Double number when dropsZeroSign -> number + 0.0;
      case Float number when dropsZeroSign -> number + 0.0f;
      default -> value;
    };
  }
}
