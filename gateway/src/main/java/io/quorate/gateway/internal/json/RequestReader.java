package io.quorate.gateway.internal.json;

import static java.util.Objects.requireNonNull;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes request messages of one rule of {@code google.api.http}. The path sets its variables, the
 * body the whole message or one field, the query what is left. Where two of them set a field, the
 * path wins.
 */
public final class RequestReader {
  /** The body of a rule whose body is the message. */
  public static final String WHOLE_MESSAGE = "*";

  static final String HTTP_BODY = "google.api.HttpBody";

  private final Descriptor request;
  private final @Nullable FieldPath body;
  private final boolean isWhole;
  private final Map<String, FieldPath> variables;
  private final JsonSettings settings;
  private final JsonFormat.Parser parser;
  private final @Nullable PlainFields plain;

  /**
   * A reader for a rule.
   *
   * @param body the field that the body is; {@value #WHOLE_MESSAGE}, or empty if the body is not
   *     read
   * @param variables the fields that the path sets, with dots
   * @throws IllegalArgumentException if the message has no such field, or text cannot set it
   */
  public static RequestReader of(
      Descriptor request, String body, List<String> variables, JsonSettings settings) {
    Map<String, FieldPath> paths = new LinkedHashMap<>();
    for (String variable : variables) {
      paths.put(variable, variable(request, variable));
    }
    return new RequestReader(request, body, paths, settings);
  }

  RequestReader(
      Descriptor request, String body, Map<String, FieldPath> variables, JsonSettings settings) {
    this.request = request;
    this.isWhole = body.equals(WHOLE_MESSAGE);
    this.body = isWhole || body.isEmpty() ? null : bodyField(request, body);
    this.variables = variables;
    this.settings = settings;
    this.parser = settings.parser();
    this.plain = PlainFields.of(request);
  }

  private static FieldPath bodyField(Descriptor request, String name) {
    FieldDescriptor field = request.findFieldByName(name);
    if (field == null) {
      throw new IllegalArgumentException(
          "body: \"%s\" (expected: a field of %s, \"*\" or nothing)"
              .formatted(name, request.getFullName()));
    }
    return new FieldPath(List.of(field));
  }

  private static FieldPath variable(Descriptor request, String names) {
    return FieldPath.find(request, names)
        .filter(path -> path.isValue() && !path.last().isRepeated())
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "path: \"{%s}\" (expected: a field of %s with one value)"
                        .formatted(names, request.getFullName())));
  }

  /**
   * Makes a message, in the wire format.
   *
   * @param values of the variables of the path
   * @param query as it was sent, without the question mark
   * @param contentType of the body, which {@code google.api.HttpBody} keeps
   * @throws InvalidRequestException if a value does not fit its field
   */
  public byte[] read(
      Map<String, String> values, String query, String contentType, ByteString content) {
    byte[] message =
        plain != null && query.isEmpty() && (isWhole || content.isEmpty())
            ? PlainReader.read(plain, values, content)
            : null;
    return message == null ? build(values, query, contentType, content).toByteArray() : message;
  }

  private Message build(
      Map<String, String> values, String query, String contentType, ByteString content) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(request);
    if (!content.isEmpty()) {
      readBody(message, contentType, content);
    }
    values.forEach(
        (name, text) -> {
          FieldPath path = requireNonNull(variables.get(name), name);
          put(message, path.fields(), value(path, text));
        });
    if (!query.isEmpty()) {
      readQuery(message, query);
    }
    return message.buildPartial();
  }

  private void readBody(Message.Builder message, String contentType, ByteString content) {
    if (body != null) {
      FieldDescriptor field = body.last();
      if (isHttpBody(field)) {
        message.setField(field, httpBody(field.getMessageType(), contentType, content));
      } else {
        merge(
            message,
            "{" + quoted(field.getJsonName()) + ":" + json(field.getName(), content) + "}");
      }
    } else if (isRaw()) {
      message.mergeFrom(httpBody(request, contentType, content));
    } else if (isWhole) {
      merge(message, json("", content));
    }
  }

  /** Whether the body is a {@code google.api.HttpBody}, and so no JSON. */
  public boolean isRaw() {
    return body == null
        ? isWhole && request.getFullName().equals(HTTP_BODY)
        : isHttpBody(body.last());
  }

  static boolean isHttpBody(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && !field.isRepeated()
        && field.getMessageType().getFullName().equals(HTTP_BODY);
  }

  /** What is in it goes through as it is. */
  private static Message httpBody(Descriptor type, String contentType, ByteString content) {
    return DynamicMessage.newBuilder(type)
        .setField(type.findFieldByName("content_type"), contentType)
        .setField(type.findFieldByName("data"), content)
        .build();
  }

  private static String json(String field, ByteString content) {
    if (!content.isValidUtf8()) {
      throw new InvalidRequestException(field, "is no text (expected: JSON in UTF-8)");
    }
    return StrictJson.check(field, content.toStringUtf8());
  }

  private void merge(Message.Builder message, String json) {
    try {
      parser.merge(json, message);
    } catch (InvalidProtocolBufferException e) {
      throw WrongField.find(parser, request, json, e);
    }
  }

  private void readQuery(Message.Builder message, String query) {
    Set<FieldPath> seen = new HashSet<>();
    for (QueryParameter parameter : QueryParameter.all(query, settings.ignoredParameters())) {
      String name = parameter.name();
      FieldPath path = FieldPath.find(request, name).orElse(null);
      if (path == null || isWhole || (body != null && path.isIn(body))) {
        if (settings.ignoresUnknown() || (path != null && isBound(path))) {
          continue;
        }
        throw new InvalidRequestException(
            name, "is no parameter (expected: a field of " + request.getFullName() + ")");
      }
      if (!isBound(path)) {
        if (!seen.add(path) && !path.last().isRepeated()) {
          throw new InvalidRequestException(name, "is there twice (expected: once)");
        }
        set(message, path, parameter.value());
      }
    }
  }

  private boolean isBound(FieldPath path) {
    return variables.values().stream().anyMatch(path::isIn);
  }

  private void set(Message.Builder message, FieldPath path, String text) {
    if (!path.isValue()) {
      throw new InvalidRequestException(
          path.toString(), "has several fields (expected: the name of one of them)");
    }
    Message in = message.buildPartial();
    for (FieldDescriptor field : path.fields()) {
      OneofDescriptor oneof = field.getRealContainingOneof();
      if (oneof != null && in.hasOneof(oneof) && in.getOneofFieldDescriptor(oneof) != field) {
        throw new InvalidRequestException(
            path.toString(),
            "is set beside %s (expected: one of them)"
                .formatted(in.getOneofFieldDescriptor(oneof).getName()));
      }
      if (field != path.last()) {
        in = (Message) in.getField(field);
      }
    }
    put(message, path.fields(), value(path, text));
  }

  private static void put(Message.Builder message, List<FieldDescriptor> path, Object value) {
    FieldDescriptor field = path.getFirst();
    if (path.size() > 1) {
      Message.Builder inner = ((Message) message.getField(field)).toBuilder();
      put(inner, path.subList(1, path.size()), value);
      message.setField(field, inner.buildPartial());
    } else if (field.isRepeated()) {
      message.addRepeatedField(field, value);
    } else {
      message.setField(field, value);
    }
  }

  /** The value that this text has in JSON, as a string if it can be one. */
  private Object value(FieldPath path, String text) {
    FieldDescriptor field = path.last();
    if (field.getJavaType() == FieldDescriptor.JavaType.STRING) {
      return text;
    }
    String json = path.isJson() ? StrictJson.check(path.toString(), text) : quoted(text);
    DynamicMessage.Builder holder = DynamicMessage.newBuilder(field.getContainingType());
    try {
      String name = quoted(field.getJsonName());
      parser.merge("{" + name + ":" + (field.isRepeated() ? "[" + json + "]" : json) + "}", holder);
    } catch (InvalidProtocolBufferException e) {
      throw WrongField.of(path.toString(), e);
    }
    return field.isRepeated() ? holder.getRepeatedField(field, 0) : holder.getField(field);
  }

  static String quoted(String text) {
    return new JsonPrimitive(text).toString();
  }
}
