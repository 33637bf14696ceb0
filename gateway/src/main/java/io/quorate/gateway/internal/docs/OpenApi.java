package io.quorate.gateway.internal.docs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.rpc.Status;
import io.quorate.gateway.internal.call.HttpBinding;
import io.quorate.gateway.internal.path.PathMatcher;
import io.quorate.gateway.internal.path.PathTemplate;
import io.quorate.gateway.internal.path.PathTemplate.Variable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Routes as <a href="https://spec.openapis.org/oas/v3.1.1.html">OpenAPI 3.1</a> describes them. */
public final class OpenApi {
  /** Fields of messages in a message, which a query names with dots. */
  private static final int DEPTH_MAX = 3;

  /** OpenAPI 3.1 has no place for others. */
  private static final Set<String> METHODS =
      Set.of("get", "put", "post", "delete", "options", "head", "patch", "trace");

  /** How many rules each method has had: the id of an operation is unique. */
  private final Map<String, Integer> rules = new HashMap<>();

  private final Schemas schemas = new Schemas();
  private final JsonObject paths = new JsonObject();

  private OpenApi() {}

  /** Describes routes; the text is JSON. */
  public static String describe(List<HttpBinding> bindings) {
    OpenApi api = new OpenApi();
    bindings.forEach(api::add);
    JsonObject info = new JsonObject();
    info.addProperty("title", "Routes of this gateway");
    info.addProperty("version", "1");
    JsonObject components = new JsonObject();
    components.add("schemas", api.schemas.all());
    JsonObject document = new JsonObject();
    document.addProperty("openapi", "3.1.1");
    document.add("info", info);
    document.add("paths", api.paths);
    document.add("components", components);
    return document.toString();
  }

  private void add(HttpBinding binding) {
    String verb =
        binding.verb().equals(PathMatcher.ANY_METHOD)
            ? "post"
            : binding.verb().toLowerCase(Locale.ROOT);
    if (!METHODS.contains(verb)) {
      return;
    }
    JsonArray parameters = new JsonArray();
    String path = path(binding.path(), parameters);
    if (!binding.body().equals("*")) {
      Set<String> bound = new HashSet<>(Set.of(binding.body()));
      binding.path().variables().forEach(variable -> bound.add(variable.field()));
      addQuery(binding.method().getInputType(), "", bound, 1, parameters);
    }
    MethodDescriptor method = binding.method();
    JsonObject operation = new JsonObject();
    int number = rules.merge(method.getFullName(), 1, Integer::sum);
    operation.addProperty("operationId", method.getFullName() + (number == 1 ? "" : "." + number));
    JsonArray tags = new JsonArray();
    tags.add(method.getService().getFullName());
    operation.add("tags", tags);
    operation.add("parameters", parameters);
    if (!binding.body().isEmpty()) {
      operation.add("requestBody", body(method, binding.body()));
    }
    operation.add("responses", responses(method, binding.responseBody()));
    if (!paths.has(path)) {
      paths.add(path, new JsonObject());
    }
    paths.getAsJsonObject(path).add(verb, operation);
  }

  /** A parameter of OpenAPI is one segment, so each wildcard of a variable becomes one. */
  private static String path(PathTemplate template, JsonArray parameters) {
    StringBuilder path = new StringBuilder();
    for (int i = 0; i < template.segments().size(); i++) {
      String segment = template.segments().get(i);
      boolean isWildcard = segment.equals(PathTemplate.ONE) || segment.equals(PathTemplate.REST);
      path.append('/').append(isWildcard ? "{" + name(template, i) + "}" : segment);
      if (isWildcard) {
        parameters.add(parameter(name(template, i), "path", Schemas.type("string", "")));
      }
    }
    return path + (template.verb().isEmpty() ? "" : ":" + template.verb());
  }

  private static String name(PathTemplate template, int segment) {
    for (Variable variable : template.variables()) {
      int end =
          variable.end() == PathTemplate.TO_THE_END ? template.segments().size() : variable.end();
      if (segment >= variable.start() && segment < end) {
        List<String> own = template.segments().subList(variable.start(), end);
        long wildcards = own.stream().filter(each -> each.startsWith("*")).count();
        return wildcards == 1 ? variable.field() : variable.field() + "_" + (segment + 1);
      }
    }
    return "segment_" + (segment + 1);
  }

  private static JsonObject parameter(String name, String place, JsonObject schema) {
    JsonObject parameter = new JsonObject();
    parameter.addProperty("name", name);
    parameter.addProperty("in", place);
    parameter.addProperty("required", place.equals("path"));
    parameter.add("schema", schema);
    return parameter;
  }

  private void addQuery(
      Descriptor message, String prefix, Set<String> bound, int depth, JsonArray parameters) {
    for (FieldDescriptor field : message.getFields()) {
      String name = prefix + field.getName();
      if (bound.contains(name) || field.isMapField()) {
        continue;
      }
      boolean hasFields =
          field.getJavaType() == JavaType.MESSAGE && schemas.of(field.getMessageType()).has("$ref");
      if (!hasFields) {
        parameters.add(parameter(name, "query", schemas.of(field)));
      } else if (!field.isRepeated() && depth < DEPTH_MAX) {
        addQuery(field.getMessageType(), name + ".", bound, depth + 1, parameters);
      }
    }
  }

  private JsonObject body(MethodDescriptor method, String field) {
    Descriptor input = method.getInputType();
    JsonObject schema =
        field.equals("*") ? schemas.of(input) : schemas.of(input.findFieldByName(field));
    JsonObject body = new JsonObject();
    body.add(
        "content", content(schema, method.isClientStreaming(), List.of("application/x-ndjson")));
    return body;
  }

  private static JsonObject list(JsonObject items) {
    JsonObject list = Schemas.type("array", "");
    list.add("items", items);
    return list;
  }

  /** The forms of a body; a stream has {@code others} besides an array. */
  private static JsonObject content(JsonObject schema, boolean isStream, List<String> others) {
    JsonObject content = new JsonObject();
    JsonObject media = new JsonObject();
    if (Schemas.isRaw(schema)) {
      content.add("*/*", media);
      return content;
    }
    media.add("schema", isStream ? list(schema) : schema);
    content.add("application/json", media);
    if (isStream) {
      others.forEach(type -> content.add(type, new JsonObject()));
    }
    return content;
  }

  private JsonObject responses(MethodDescriptor method, String field) {
    Descriptor output = method.getOutputType();
    JsonObject schema =
        field.isEmpty() ? schemas.of(output) : schemas.of(output.findFieldByName(field));
    List<String> others = List.of("application/x-ndjson", "text/event-stream");
    JsonObject responses = new JsonObject();
    responses.add(
        "200", response("The answer", content(schema, method.isServerStreaming(), others)));
    responses.add(
        "default",
        response("An error", content(schemas.of(Status.getDescriptor()), false, List.of())));
    return responses;
  }

  private static JsonObject response(String description, JsonObject content) {
    JsonObject response = new JsonObject();
    response.addProperty("description", description);
    response.add("content", content);
    return response;
  }
}
