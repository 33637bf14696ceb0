package io.quorate.gateway.internal.docs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Map;

/**
 * Describes messages in JSON Schema, by the proto3 JSON mapping. Each message and enum is described
 * once, and referred to elsewhere.
 */
final class Schemas {
  private static final String VALUE = "google.protobuf.Value";

  /** The type and format of the well-known types that have a special JSON form. */
  private static final Map<String, String[]> KNOWN =
      Map.ofEntries(
          Map.entry("google.protobuf.Timestamp", new String[] {"string", "date-time"}),
          Map.entry("google.protobuf.Duration", new String[] {"string", "duration in seconds"}),
          Map.entry("google.protobuf.FieldMask", new String[] {"string", "field names"}),
          Map.entry("google.protobuf.DoubleValue", new String[] {"number", "double"}),
          Map.entry("google.protobuf.FloatValue", new String[] {"number", "float"}),
          Map.entry("google.protobuf.Int64Value", new String[] {"string", "int64"}),
          Map.entry("google.protobuf.UInt64Value", new String[] {"string", "uint64"}),
          Map.entry("google.protobuf.Int32Value", new String[] {"integer", "int32"}),
          Map.entry("google.protobuf.UInt32Value", new String[] {"integer", "uint32"}),
          Map.entry("google.protobuf.BoolValue", new String[] {"boolean", ""}),
          Map.entry("google.protobuf.StringValue", new String[] {"string", ""}),
          Map.entry("google.protobuf.BytesValue", new String[] {"string", "byte"}),
          Map.entry("google.protobuf.Struct", new String[] {"object", ""}),
          Map.entry("google.protobuf.ListValue", new String[] {"array", ""}),
          Map.entry("google.protobuf.Any", new String[] {"object", ""}));

  private final JsonObject all = new JsonObject();
  private final Comments comments;
  private final boolean usesProtoNames;

  Schemas(Comments comments, boolean usesProtoNames) {
    this.comments = comments;
    this.usesProtoNames = usesProtoNames;
  }

  /** Returns the schemas that have been referred to, by their full names. */
  JsonObject all() {
    return all;
  }

  /** Returns the schema of a field, which may be repeated or a map. */
  JsonObject of(FieldDescriptor field) {
    if (field.isMapField()) {
      JsonObject map = type("object", "");
      map.add("additionalProperties", one(field.getMessageType().findFieldByNumber(2)));
      return map;
    }
    return field.isRepeated() ? list(one(field)) : one(field);
  }

  static JsonObject list(JsonObject items) {
    JsonObject list = type("array", "");
    list.add("items", items);
    return list;
  }

  private JsonObject one(FieldDescriptor field) {
    return switch (field.getType()) {
      case DOUBLE -> type("number", "double");
      case FLOAT -> type("number", "float");
      case INT64, SINT64, SFIXED64 -> type("string", "int64");
      case UINT64, FIXED64 -> type("string", "uint64");
      case INT32, SINT32, SFIXED32 -> type("integer", "int32");
      case UINT32, FIXED32 -> type("integer", "uint32");
      case BOOL -> type("boolean", "");
      case STRING -> type("string", "");
      case BYTES -> type("string", "byte");
      case ENUM -> of(field.getEnumType());
      case MESSAGE, GROUP -> of(field.getMessageType());
    };
  }

  /** Returns whether the JSON form of a message is an object with its fields. */
  static boolean hasProperties(Descriptor message) {
    return !KNOWN.containsKey(message.getFullName()) && !message.getFullName().equals(VALUE);
  }

  JsonObject of(Descriptor message) {
    String name = message.getFullName();
    String[] known = KNOWN.get(name);
    if (known != null) {
      return type(known[0], known[1]);
    }
    if (name.equals(VALUE)) {
      return new JsonObject(); // Any JSON value.
    }
    if (!all.has(name)) {
      JsonObject schema = comments.describe(type("object", ""), message);
      all.add(name, schema); // Before its fields, because a message may be recursive.
      JsonObject properties = new JsonObject();
      for (FieldDescriptor field : message.getFields()) {
        properties.add(
            usesProtoNames ? field.getName() : field.getJsonName(),
            comments.describe(of(field), field));
      }
      schema.add("properties", properties);
    }
    return reference(name);
  }

  private JsonObject of(EnumDescriptor kind) {
    if (kind.getFullName().equals("google.protobuf.NullValue")) {
      return type("null", "");
    }
    if (!all.has(kind.getFullName())) {
      JsonObject schema = comments.describe(type("string", ""), kind);
      JsonArray values = new JsonArray();
      for (EnumValueDescriptor value : kind.getValues()) {
        values.add(value.getName());
      }
      schema.add("enum", values);
      all.add(kind.getFullName(), schema);
    }
    return reference(kind.getFullName());
  }

  private static JsonObject reference(String name) {
    JsonObject reference = new JsonObject();
    reference.addProperty("$ref", "#/components/schemas/" + name);
    return reference;
  }

  static JsonObject type(String type, String format) {
    JsonObject schema = new JsonObject();
    schema.addProperty("type", type);
    if (!format.isEmpty()) {
      schema.addProperty("format", format);
    }
    return schema;
  }
}
