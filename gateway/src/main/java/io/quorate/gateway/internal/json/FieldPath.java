package io.quorate.gateway.internal.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A field of a message, or of a message in it.
 *
 * @param fields from the message down; at least one
 */
record FieldPath(List<FieldDescriptor> fields) {
  /** Messages that are one value in JSON. */
  private static final Set<String> VALUES =
      Set.of(
          "google.protobuf.Timestamp",
          "google.protobuf.Duration",
          "google.protobuf.FieldMask",
          "google.protobuf.DoubleValue",
          "google.protobuf.FloatValue",
          "google.protobuf.Int64Value",
          "google.protobuf.UInt64Value",
          "google.protobuf.Int32Value",
          "google.protobuf.UInt32Value",
          "google.protobuf.BoolValue",
          "google.protobuf.StringValue",
          "google.protobuf.BytesValue");

  /** Messages that are any JSON. */
  private static final Set<String> JSON =
      Set.of("google.protobuf.Struct", "google.protobuf.Value", "google.protobuf.ListValue");

  /**
   * Finds a field by its names in the {@code .proto} or in JSON, with dots.
   *
   * @return nothing if there is none
   */
  static Optional<FieldPath> find(Descriptor message, String names) {
    List<FieldDescriptor> fields = new ArrayList<>();
    Descriptor in = message;
    for (String name : names.split("\\.", -1)) {
      FieldDescriptor field = in == null ? null : field(in, name);
      if (field == null || fields.size() == JsonSettings.NESTING_MAX) {
        return Optional.empty();
      }
      fields.add(field);
      boolean isOneMessage =
          field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated();
      in = isOneMessage ? field.getMessageType() : null;
    }
    return Optional.of(new FieldPath(List.copyOf(fields)));
  }

  static @Nullable FieldDescriptor field(Descriptor message, String name) {
    FieldDescriptor field = message.findFieldByName(name);
    if (field != null) {
      return field;
    }
    for (FieldDescriptor each : message.getFields()) {
      if (each.getJsonName().equals(name)) {
        return each;
      }
    }
    return null;
  }

  /** From {@code $.a.b[0]} to {@code a.b[0]}. */
  static String ofJson(String path) {
    return path.startsWith("$.") ? path.substring(2) : "";
  }

  FieldDescriptor last() {
    return fields.getLast();
  }

  /** Whether text can give it a value: it is no map and no message of several fields. */
  boolean isValue() {
    FieldDescriptor field = last();
    return field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
        || VALUES.contains(field.getMessageType().getFullName())
        || isJson();
  }

  /** Whether its values are any JSON. */
  boolean isJson() {
    return last().getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && JSON.contains(last().getMessageType().getFullName());
  }

  /** Whether it is this field or in it. */
  boolean isIn(FieldPath other) {
    return fields.size() >= other.fields.size()
        && fields.subList(0, other.fields.size()).equals(other.fields);
  }

  @Override
  public String toString() {
    return fields.stream().map(FieldDescriptor::getName).collect(Collectors.joining("."));
  }
}
