package io.quorate.gateway.internal.docs;

import static io.quorate.gateway.internal.docs.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.rpc.Status;
import io.quorate.gateway.internal.call.JsonRule;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.path.PathMatcher;
import io.quorate.gateway.internal.path.PathTemplate;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Describes routes in <a href="https://spec.openapis.org/oas/v3.1.1.html">OpenAPI 3.1</a>.
 *
 * <p>{@code operationId} is the method's full name, with {@code .2}, {@code .3} and so on for
 * further rules. Where OpenAPI cannot distinguish rules, the one that the router prefers is shown.
 * A rule for every HTTP method appears as POST, and methods that OpenAPI lacks are left out.
 */
public final class OpenApi {
  /** OpenAPI 3.1 cannot describe other HTTP methods. */
  private static final Set<String> METHODS =
      Set.of("GET", "PUT", "POST", "DELETE", "OPTIONS", "HEAD", "PATCH", "TRACE");

  private static final String NDJSON = "application/x-ndjson";

  /** The number of operations per gRPC method, which makes their ids unique. */
  private final Map<String, Integer> counts = new HashMap<>();

  private final Comments comments = new Comments();
  private final Schemas schemas;
  private final Parameters parameters;
  private final JsonObject paths = new JsonObject();
  private final JsonObject schemes = new JsonObject();
  private final Map<String, JsonObject> tags = new LinkedHashMap<>();

  private OpenApi(boolean usesProtoNames) {
    schemas = new Schemas(comments, usesProtoNames);
    parameters = new Parameters(schemas, comments);
  }

  /** Returns the document as JSON. */
  public static String describe(List<JsonRule> bindings) {
    Map<String, JsonRule> operations = new LinkedHashMap<>();
    for (JsonRule each : bindings) {
      if (METHODS.contains(verb(each))) {
        operations.merge(
            verb(each) + Parameters.shape(each.path()),
            each,
            (earlier, later) -> precedence(earlier) > precedence(later) ? earlier : later);
      }
    }
    OpenApi api = new OpenApi(bindings.stream().anyMatch(each -> each.json().usesProtoNames()));
    operations.values().forEach(api::add);
    return api.document().toString();
  }

  private static String verb(JsonRule binding) {
    return binding.verb().equals(PathMatcher.ANY_METHOD) ? "POST" : binding.verb();
  }

  /** Ranks bindings that OpenAPI cannot distinguish in the order that the router prefers them. */
  private static int precedence(JsonRule binding) {
    return (binding.path().segments().contains(PathTemplate.REST) ? 0 : 2)
        + (binding.verb().equals(PathMatcher.ANY_METHOD) ? 0 : 1);
  }

  private JsonObject document() {
    JsonObject document = object("openapi", "3.1.1");
    document.add("info", object("title", "Routes of this gateway", "version", "1"));
    // Relative to the document's URL, so it holds for every host name and behind proxies.
    document.add("servers", Json.of(List.of(object("url", "/"))));
    document.add("tags", Json.of(List.copyOf(tags.values())));
    document.add("paths", paths);
    document.add("components", object("schemas", schemas.all(), "securitySchemes", schemes));
    return document;
  }

  private void add(JsonRule binding) {
    MethodDescriptor method = binding.method();
    int number = counts.merge(method.getFullName(), 1, Integer::sum);
    String id = method.getFullName() + (number == 1 ? "" : "." + number);
    String summary = comments.of(method).split("(?<=\\.)\\s|\n\n", 2)[0].replace('\n', ' ');
    JsonObject operation =
        object("operationId", id, "summary", summary.isEmpty() ? method.getName() : summary);
    comments.describe(operation, method);
    if (method.getOptions().getDeprecated()) {
      operation.addProperty("deprecated", true);
    }
    ServiceDescriptor service = method.getService();
    JsonObject tag = object("name", service.getFullName(), "description", "A gRPC service.");
    tags.putIfAbsent(service.getFullName(), comments.describe(tag, service));
    operation.add("tags", Json.of(List.of(service.getFullName())));
    operation.add("security", security(binding.access()));
    operation.add("parameters", parameters.of(binding));
    if (!binding.body().isEmpty()) {
      List<String> streams = method.isClientStreaming() ? List.of(NDJSON) : List.of();
      JsonObject content = content(method.getInputType(), binding.body(), streams);
      operation.add("requestBody", object("content", content));
    }
    operation.add("responses", responses(binding));
    String path = parameters.path(binding.path());
    if (!paths.has(path)) {
      paths.add(path, new JsonObject());
    }
    paths.getAsJsonObject(path).add(verb(binding).toLowerCase(Locale.ROOT), operation);
  }

  /** Returns the alternative credentials; none for a public operation. */
  private JsonArray security(GuardRules rules) {
    JsonArray alternatives = new JsonArray();
    if (rules.needsCaller() && rules.callers().acceptsTokens()) {
      JsonObject scheme = object("type", "http", "scheme", "bearer", "bearerFormat", "JWT");
      alternatives.add(requirement("token", scheme, rules));
    }
    if (rules.needsCaller() && rules.callers().acceptsKeys()) {
      JsonObject scheme =
          object("type", "apiKey", "in", "header", "name", AccessControl.API_KEY.name());
      alternatives.add(requirement("apiKey", scheme, rules));
    }
    return alternatives;
  }

  private JsonObject requirement(String name, JsonObject scheme, GuardRules rules) {
    schemes.add(name, scheme);
    return object(name, rules.scopes());
  }

  /**
   * Returns the media types of a body.
   *
   * @param path the field that is the body; empty or {@code *} for the whole message
   * @param streams the media types of a stream besides a JSON array; empty for a single message
   */
  private JsonObject content(Descriptor message, String path, List<String> streams) {
    FieldDescriptor field =
        path.isEmpty() || path.equals("*") ? null : Parameters.field(message, path);
    boolean isMessage =
        field != null && field.getJavaType() == JavaType.MESSAGE && !field.isRepeated();
    Descriptor type = field == null ? message : isMessage ? field.getMessageType() : null;
    if (type != null && type.getFullName().equals("google.api.HttpBody")) {
      return object("*/*", object());
    }
    JsonObject schema = field == null ? schemas.of(message) : schemas.of(field);
    JsonObject media = object("schema", streams.isEmpty() ? schema : Schemas.list(schema));
    JsonObject content = object("application/json", media);
    streams.forEach(each -> content.add(each, new JsonObject()));
    return content;
  }

  private JsonObject responses(JsonRule binding) {
    MethodDescriptor method = binding.method();
    List<String> streams =
        method.isServerStreaming() ? List.of(NDJSON, "text/event-stream") : List.of();
    JsonObject content = content(method.getOutputType(), binding.responseBody(), streams);
    JsonObject responses =
        object("200", object("description", "The call succeeded.", "content", content));
    responses.add("400", error("The request is invalid."));
    GuardRules rules = binding.access();
    if (rules.needsCaller()) {
      responses.add("401", error("The credentials are missing or invalid."));
    }
    if (!rules.scopes().isEmpty()) {
      responses.add("403", error("The caller lacks a required scope."));
    }
    if (rules.limit().isPresent()) {
      responses.add("429", error("The rate limit is exceeded; see Retry-After."));
    }
    responses.add("default", error("Any other error."));
    return responses;
  }

  private JsonObject error(String description) {
    return object(
        "description", description, "content", content(Status.getDescriptor(), "", List.of()));
  }
}
