package io.quorate.etcd.vectors;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.JsonNode;

/**
 * Parses the JSON of test vectors: proto3 JSON, except that bytes are Latin-1 instead of Base64.
 */
final class WireJson {
  private WireJson() {}

  @SuppressWarnings("unchecked") // The builder of a T builds a T.
  static <T extends Message> T read(JsonNode json, T kind) {
    Message.Builder into = kind.newBuilderForType();
    json.propertyStream()
        .forEach(property -> {
          FieldDescriptor field = kind.getDescriptorForType().findFieldByName(property.getKey());
          if (field == null) {
            throw new IllegalArgumentException("field: " + property.getKey());
          }
          if (field.isRepeated()) {
            property
                .getValue()
                .forEach(each -> into.addRepeatedField(field, value(each, field, into)));
          } else {
            into.setField(field, value(property.getValue(), field, into));
          }
        });
    return (T) into.build();
  }

  private static Object value(JsonNode json, FieldDescriptor field, Message.Builder parent) {
    return switch (field.getJavaType()) {
      case MESSAGE -> read(json, parent.newBuilderForField(field).build());
      case LONG ->
          Long.parseUnsignedLong(json.asString().replaceFirst("^-", ""))
              * (json.asString().startsWith("-") ? -1 : 1);
      case INT -> Integer.parseUnsignedInt(json.asString());
      case BOOLEAN -> json.asBoolean();
      case STRING -> json.asString();
      case ENUM -> number(json, field.getEnumType());
      case BYTE_STRING -> bytes(json);
      case FLOAT, DOUBLE -> throw new IllegalArgumentException("field: " + field);
    };
  }

  private static Object number(JsonNode json, EnumDescriptor type) {
    return json.isNumber()
        ? type.findValueByNumberCreatingIfUnknown(json.asInt())
        : type.findValueByName(json.asString());
  }

  private static ByteString bytes(JsonNode json) {
    if (json.isObject()) {
      return ByteString.copyFrom(
          json.get("repeat").asString().repeat(json.get("times").asInt()),
          StandardCharsets.ISO_8859_1);
    }
    return ByteString.copyFrom(json.asString(), StandardCharsets.ISO_8859_1);
  }
}
