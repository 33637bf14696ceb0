package io.quorate.gateway.internal.json;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.quorate.gateway.internal.json.JsonInput.Token;
import io.quorate.gateway.internal.path.PercentCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds the request messages of one {@code google.api.http} rule. The path sets its variables, the
 * body sets the whole message or one field, and the query sets the remaining fields. A path
 * variable takes precedence over the other two. Thread-safe.
 *
 * <p>Path variables apply to every message of a client stream. In a query, {@code +} is a space,
 * and two values for a singular field or a oneof are rejected. So is a request that lacks a proto2
 * {@code required} field, which may come from the body, the path or the query. An error quotes the
 * first 64 bytes of the invalid value.
 */
public final class RequestReader {
  /** The {@code body} of a rule whose body is the whole message. */
  public static final String WHOLE_MESSAGE = "*";

  private static final String HTTP_BODY = "google.api.HttpBody";

  private final Descriptor request;
  private final MessageTable type;
  private final @Nullable Field body;
  private final boolean isWhole;
  private final boolean isRaw;
  private final Map<String, FieldPath> variables;
  private final JsonSettings settings;

  /** The field {@code update_mask.paths}, if it is inferred from the body. */
  private final @Nullable FieldPath maskPaths;

  /** Creates the reader for a rule whose HTTP method is not PATCH. */
  public static RequestReader of(
      Descriptor request, String body, List<String> variables, JsonSettings settings) {
    return of(request, body, variables, settings, false);
  }

  /**
   * Creates the reader for a rule.
   *
   * @param body the field that the body sets; {@value #WHOLE_MESSAGE}, or empty if there is no body
   * @param variables the dotted paths of the fields that the URL path sets
   * @param isPatch whether {@link JsonSettings#infersUpdateMask} applies to the rule
   * @throws IllegalArgumentException if the message has no such field, or text cannot set it
   */
  public static RequestReader of(
      Descriptor request,
      String body,
      List<String> variables,
      JsonSettings settings,
      boolean isPatch) {
    Map<String, FieldPath> paths = new LinkedHashMap<>();
    for (String variable : variables) {
      paths.put(variable, variable(request, variable));
    }
    return new RequestReader(request, body, paths, settings, isPatch);
  }

  RequestReader(
      Descriptor request,
      String body,
      Map<String, FieldPath> variables,
      JsonSettings settings,
      boolean isPatch) {
    this.request = request;
    this.type = settings.types().table(request);
    this.isWhole = body.equals(WHOLE_MESSAGE);
    this.body = isWhole || body.isEmpty() ? null : type.numbered(bodyField(request, body));
    this.isRaw = !body.isEmpty() && isHttpBody(type, this.body);
    this.variables = variables;
    this.settings = settings;
    this.maskPaths =
        isPatch && settings.infersUpdateMask() && !isRaw ? maskPaths(request, this.body) : null;
  }

  private static int bodyField(Descriptor request, String name) {
    FieldDescriptor field = request.findFieldByName(name);
    if (field == null) {
      throw new IllegalArgumentException(
          "body: \"%s\" (expected: a field of %s, \"*\" or nothing)"
              .formatted(name, request.getFullName()));
    }
    return field.getNumber();
  }

  private static FieldPath variable(Descriptor request, String names) {
    return FieldPath.find(request, names)
        .filter(path -> path.isValue() && !path.last().isRepeated())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "path: \"{%s}\" (expected: a non-repeated field of %s with a scalar value, such as a string or a number)"
                    .formatted(names, request.getFullName())));
  }

  private static @Nullable FieldPath maskPaths(Descriptor request, @Nullable Field body) {
    if (body == null
        || !body.isMessage
        || body.isRepeated
        || body.message().form != JsonForm.OBJECT) {
      return null;
    }
    return FieldPath.find(request, "update_mask.paths")
        .filter(path -> JsonForm.of(path.last().getContainingType()) == JsonForm.FIELD_MASK)
        .orElse(null);
  }

  /** Whether this field, or the message itself if there is none, is a single HttpBody. */
  static boolean isHttpBody(MessageTable type, @Nullable Field field) {
    return field == null
        ? type.name.equals(HTTP_BODY)
        : field.type == FieldDescriptor.Type.MESSAGE
            && !field.isRepeated
            && isHttpBody(field.message(), null);
  }

  /** Whether the body is a {@code google.api.HttpBody} rather than JSON. */
  public boolean isRaw() {
    return isRaw;
  }

  /** Builds a message without accounting for its memory. */
  public byte[] read(
      Map<String, String> values, String query, String contentType, ByteString content) {
    return read(values, query, contentType, content, bytes -> {});
  }

  /**
   * Builds a message in the wire format.
   *
   * @param values of the path variables
   * @param query as it was sent, without the question mark
   * @param contentType of the body, which {@code google.api.HttpBody} keeps
   * @param memory receives the number of additional bytes before each allocation, and may throw to
   *     reject the request. This covers the result and a copy of the content, but not the content
   *     itself. Only the result is still held when the method returns.
   * @throws InvalidRequestException if the JSON is malformed or a value does not fit its field
   */
  public byte[] read(
      Map<String, String> values,
      String query,
      String contentType,
      ByteString content,
      IntConsumer memory) {
    Parameter parameters = new Parameter(0, false);
    values.forEach(
        (name, text) -> parameters.textsOf(requireNonNull(variables.get(name)), true).add(text));
    if (!query.isEmpty()) {
      readQuery(query, parameters);
    }
    ByteString used = isWhole || body != null ? content : ByteString.EMPTY;
    memory.accept(used.size());
    byte[] bytes = used.toByteArray();
    JsonToWire converter = new JsonToWire(settings, bytes, memory);
    if (maskPaths != null && parameters.child(maskPaths.fields().getFirst().getNumber()) == null) {
      try {
        inferMask(new JsonInput(bytes, memory), maskPaths, parameters);
      } catch (InvalidRequestException e) {
        converter.convert(type, body, null, parameters); // Names the field if the body is invalid.
        throw e;
      }
    }
    return converter.convert(type, body, isRaw ? contentType : null, parameters);
  }

  private void inferMask(JsonInput in, FieldPath mask, Parameter parameters) {
    List<String> paths = new ArrayList<>();
    in.rewind();
    if (in.length() > 0 && in.next() == Token.OBJECT) {
      FieldMasks.infer(in, requireNonNull(body).message(), "", paths, 0);
    }
    if (!paths.isEmpty()) {
      parameters.textsOf(mask, false).addAll(paths);
    }
  }

  private void readQuery(String query, Parameter parameters) {
    for (String part : query.split("&")) {
      int equals = part.indexOf('=');
      String name = decoded(equals < 0 ? part : part.substring(0, equals));
      FieldPath path =
          part.isEmpty() || settings.ignoredParameters().contains(name) ? null : queryField(name);
      if (path != null) {
        List<String> texts = parameters.textsOf(path, false);
        if (!texts.isEmpty() && !path.last().isRepeated()) {
          throw new InvalidRequestException(name, "is given more than once");
        }
        texts.add(equals < 0 ? "" : decoded(part.substring(equals + 1)));
      }
    }
  }

  /** Returns the field that a query parameter sets, or null if the parameter is ignored. */
  private @Nullable FieldPath queryField(String name) {
    FieldPath path = FieldPath.find(request, name).orElse(null);
    for (FieldPath variable : variables.values()) {
      if (path != null && path.isIn(variable)) {
        return null;
      }
    }
    if (path == null
        || isWhole
        || (body != null && path.fields().getFirst().getNumber() == body.number)) {
      if (settings.ignoresUnknown() || settings.hasIgnoredPrefix(name)) {
        return null;
      }
      throw new InvalidRequestException(
          name, "is not a known parameter (expected: a field of " + request.getFullName() + ")");
    }
    if (!path.isValue()) {
      throw new InvalidRequestException(
          path.toString(), "is a message with several fields; set each field in its own parameter");
    }
    return path;
  }

  private static String decoded(String text) {
    try {
      return PercentCode.decodeForm(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidRequestException("", "query: " + e.getMessage());
    }
  }
}
