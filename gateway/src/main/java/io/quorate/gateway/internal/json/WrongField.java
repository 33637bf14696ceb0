package io.quorate.gateway.internal.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field that a JSON text has a wrong value for, which {@code JsonFormat} does not tell.
 * Each value that is no message is read on its own, once.
 */
final class WrongField {
  private WrongField() {}

  static InvalidRequestException of(String field, InvalidProtocolBufferException problem) {
    return new InvalidRequestException(field, String.valueOf(problem.getMessage()));
  }

  /**
   * Searches.
   *
   * @param json that is no {@code type}
   * @param problem holds if each field is right by itself
   */
  static InvalidRequestException find(
      JsonFormat.Parser parser,
      Descriptor type,
      String json,
      InvalidProtocolBufferException problem) {
    JsonElement value = JsonParser.parseString(json);
    InvalidRequestException found =
        hasFields(type, value) ? inMessage(parser, type, value.getAsJsonObject()) : null;
    return found == null ? of("", problem) : found;
  }

  /** Well-known types have forms of their own. */
  private static boolean hasFields(Descriptor type, JsonElement value) {
    return value.isJsonObject() && !type.getFullName().startsWith("google.protobuf.");
  }

  private static @Nullable InvalidRequestException inMessage(
      JsonFormat.Parser parser, Descriptor type, JsonObject message) {
    for (Map.Entry<String, JsonElement> each : message.entrySet()) {
      FieldDescriptor field = FieldPath.field(type, each.getKey());
      InvalidRequestException found =
          field == null
              ? new InvalidRequestException(
                  "", "is unknown (expected: a field of " + type.getFullName() + ")")
              : inField(parser, field, each.getValue());
      if (found != null) {
        return found.within(each.getKey());
      }
    }
    return null;
  }

  private static @Nullable InvalidRequestException inField(
      JsonFormat.Parser parser, FieldDescriptor field, JsonElement value) {
    boolean isMessage =
        field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField();
    if (isMessage && !field.isRepeated() && hasFields(field.getMessageType(), value)) {
      return inMessage(parser, field.getMessageType(), value.getAsJsonObject());
    }
    if (!isMessage || !field.isRepeated() || !value.isJsonArray()) {
      return alone(parser, field, value.toString());
    }
    JsonArray elements = value.getAsJsonArray();
    for (int i = 0; i < elements.size(); i++) {
      JsonElement element = elements.get(i);
      InvalidRequestException found =
          hasFields(field.getMessageType(), element)
              ? inMessage(parser, field.getMessageType(), element.getAsJsonObject())
              : alone(parser, field, "[" + element + "]");
      if (found != null) {
        return found.within("[" + i + "]");
      }
    }
    return null;
  }

  private static @Nullable InvalidRequestException alone(
      JsonFormat.Parser parser, FieldDescriptor field, String json) {
    try {
      parser.merge(
          "{\"" + field.getName() + "\":" + json + "}",
          DynamicMessage.newBuilder(field.getContainingType()));
      return null;
    } catch (InvalidProtocolBufferException e) {
      return of("", e);
    }
  }
}
