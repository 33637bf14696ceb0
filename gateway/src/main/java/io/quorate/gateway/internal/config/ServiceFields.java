package io.quorate.gateway.internal.config;

import static io.quorate.gateway.internal.config.GatewayFile.REGISTRY;

import com.google.api.CustomHttpPattern;
import com.google.api.HttpRule;
import com.google.protobuf.Message;
import io.quorate.gateway.internal.call.CallRules;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.path.PathTemplate;
import io.quorate.resilience.PolicyConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the {@code services} section: the routes to gRPC services. */
final class ServiceFields {

  private static final String[] HTTP_METHODS = {"get", "put", "post", "delete", "patch"};

  private ServiceFields() {}

  /**
   * Reads all routes.
   *
   * @param warnings receives a line for each route without a timeout
   */
  static List<ServiceRoute> read(
      List<YamlValue> services, Callers callers, boolean hasRegistry, List<String> warnings) {
    Set<String> names = new HashSet<>();
    List<ServiceRoute> routes = new ArrayList<>();
    for (YamlValue service : services) {
      YamlFields fields =
          RouteFields.of(
              service,
              "name",
              "to",
              "canary",
              "descriptors",
              "heartbeat",
              "http",
              "headers",
              "tls",
              "rules");
      YamlValue name = fields.required("name");
      if (!names.add(name.text())) {
        throw name.wrong("each service once");
      }
      name.matching("\\*|\\w[\\w.-]*", "a service with its package, such as shop.Orders, or \"*\"");
      if (!hasRegistry) {
        RouteFields.requireNoRegistry(fields);
      }
      routes.add(service(fields, callers));
      RouteFields.warnIfNoTimeout(name.text(), fields, warnings);
    }
    return List.copyOf(routes);
  }

  private static ServiceRoute service(YamlFields fields, Callers callers) {
    List<HttpRule> rules = fields.items("http").stream().map(ServiceFields::rule).toList();
    String name = fields.required("name").text();
    Optional<YamlValue> descriptors =
        fields.optional("descriptors").filter(each -> !each.text().equals("none"));
    boolean isAny = name.equals(RouteTable.ANY_SERVICE);
    boolean isTranscoded = fields.has("descriptors") ? descriptors.isPresent() : !isAny;
    if (isAny && isTranscoded) {
      throw fields.mapping().problem("descriptors for \"*\"", "the name of their service");
    }
    if (fields.has("http") && !isTranscoded) {
      throw fields
          .required("http")
          .problem("rules without descriptors", "a named service with descriptors");
    }
    Optional<PolicyConfig> policy = RouteFields.policy(fields);
    GuardRules guard = GuardFields.rules(name, fields, callers);
    CallRules calls = calls(fields);
    return new ServiceRoute(
        name,
        AddressList.target(fields.required("to")),
        descriptors.map(ServiceFields::descriptors),
        isTranscoded,
        policy,
        fields.optional("tls").map(UpstreamTls::read),
        fields.optional("headers").map(present -> headers(fields)),
        RouteFields.split(fields, AddressList::target),
        guard,
        calls,
        MethodRule.read(fields.items("rules"), name, guard, policy, calls),
        rules,
        fields.mapping().place());
  }

  private static CallRules calls(YamlFields fields) {
    return new CallRules(
        RouteFields.timeout(fields, "timeout", Optional.empty()),
        false,
        CallRules.Visibility.ALL,
        RouteFields.timeout(fields, "idle_timeout", Optional.empty()),
        fields.parse("heartbeat", RouteFields::duration).orElse(CallRules.DEFAULTS.heartbeat()),
        false);
  }

  private static String descriptors(YamlValue value) {
    if (!value.text().startsWith(REGISTRY)) {
      return value.path().toString();
    }
    return value.matching(
        REGISTRY + "///[^/]+/[^/]+", "a file, or registry:///CONFIGURATION/ENTRY");
  }

  private static HeaderRules headers(YamlFields fields) {
    return new HeaderRules(
        RouteFields.edits(fields, "request", HeaderRules::key),
        RouteFields.edits(fields, "response", HeaderRules::key));
  }

  private static HttpRule rule(YamlValue value) {
    YamlFields fields =
        value.fields(
            "method", "get", "put", "post", "delete", "patch", "custom", "body", "response_body");
    HttpRule.Builder rule = HttpRule.newBuilder();
    rule.setSelector(fields.required("method").text());
    int paths = 0;
    for (String method : HTTP_METHODS) {
      if (fields.has(method)) {
        paths++;
        // Whether HttpRule.Builder overrides this method depends on the protoc of its release.
        Message.Builder generic = rule;
        generic.setField(
            HttpRule.getDescriptor().findFieldByName(method), template(fields.required(method)));
      }
    }
    if (fields.has("custom")) {
      paths++;
      YamlFields parts = fields.section("custom", "kind", "path");
      rule.setCustom(
          CustomHttpPattern.newBuilder()
              .setKind(parts.required("kind").text())
              .setPath(template(parts.required("path"))));
    }
    if (paths != 1) {
      throw value.problem(paths + " paths", "one of get, put, post, delete, patch, custom");
    }
    return rule.setBody(fields.text("body").orElse(""))
        .setResponseBody(fields.text("response_body").orElse(""))
        .build();
  }

  /**
   * Validates a path template while the file is read, because the descriptor may arrive only later.
   */
  private static String template(YamlValue path) {
    path.parse(PathTemplate::parse);
    return path.text();
  }
}
