package io.quorate.gateway.internal.config;

import static io.quorate.gateway.internal.config.GatewayFile.REGISTRY;

import com.google.api.CustomHttpPattern;
import com.google.api.HttpRule;
import com.google.protobuf.Message;
import io.quorate.gateway.internal.call.CallRules;
import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.path.PathTemplate;
import io.quorate.resilience.PolicyConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the {@code services} section: the routes to gRPC services. */
final class ServiceFields {
  private static final String[] FIELDS =
      Stream.concat(
              Stream.of(
                  "name",
                  "to",
                  "canary",
                  "descriptors",
                  "policy",
                  "timeout",
                  "heartbeat",
                  "http",
                  "headers",
                  "tls",
                  "rules"),
              GuardFields.NAMES.stream())
          .toArray(String[]::new);
  private static final String[] CANARY_FIELDS = {"to", "percent", "by", "header"};
  private static final String[] HTTP_METHODS = {"get", "put", "post", "delete", "patch"};

  private ServiceFields() {}

  /**
   * Reads all routes.
   *
   * @param warnings receives a line for each route without a timeout
   */
  static List<ServiceRoute> read(
      YamlValue services, Callers callers, boolean hasRegistry, List<String> warnings) {
    Set<String> names = new HashSet<>();
    List<ServiceRoute> routes = new ArrayList<>();
    for (YamlValue service : services.items()) {
      Map<String, YamlValue> fields = service.fields(FIELDS);
      YamlValue name = service.required(fields, "name");
      if (!names.add(name.text())) {
        throw name.wrong("each service once");
      }
      if (!name.text().matches("\\*|\\w[\\w.-]*")) {
        throw name.wrong("a service with its package, such as shop.Orders, or \"*\"");
      }
      if (!hasRegistry) {
        refuseRegistry(fields.get("to"));
        refuseRegistry(fields.get("descriptors"));
        if (fields.containsKey("canary")) {
          refuseRegistry(fields.get("canary").fields(CANARY_FIELDS).get("to"));
        }
      }
      routes.add(service(service, callers));
      Timeouts.warnIfMissing(service, name.text(), fields, warnings);
    }
    return List.copyOf(routes);
  }

  private static void refuseRegistry(@Nullable YamlValue targets) {
    for (YamlValue target : targets == null ? List.<YamlValue>of() : targets.items()) {
      if (target.text().startsWith(REGISTRY)) {
        throw target.problem("\"" + target.text() + "\" without a registry", "etcd: its members");
      }
    }
  }

  private static ServiceRoute service(YamlValue value, Callers callers) {
    Map<String, YamlValue> fields = value.fields(FIELDS);
    YamlValue http = fields.get("http");
    List<HttpRule> rules = new ArrayList<>();
    if (http != null) {
      http.items().forEach(each -> rules.add(rule(each)));
    }
    String name = value.required(fields, "name").text();
    YamlValue descriptors = fields.get("descriptors");
    boolean isAny = name.equals(RouteTable.ANY_SERVICE);
    boolean isTranscoded = descriptors == null ? !isAny : !descriptors.text().equals("none");
    if (isAny && isTranscoded) {
      throw value.problem("descriptors for \"*\"", "the name of their service");
    }
    if (http != null && !isTranscoded) {
      throw http.problem("rules without descriptors", "a named service with descriptors");
    }
    Optional<PolicyConfig> policy =
        Optional.ofNullable(fields.get("policy")).map(each -> each.parse(PolicyConfig::parse));
    GuardRules guard = GuardFields.rules(name, fields, callers);
    CallRules calls = calls(fields);
    YamlValue methods = fields.get("rules");
    return new ServiceRoute(
        name,
        AddressList.target(value.required(fields, "to")),
        Optional.ofNullable(descriptors)
            .filter(each -> isTranscoded)
            .map(ServiceFields::descriptors),
        isTranscoded,
        policy,
        Optional.ofNullable(fields.get("tls")).map(UpstreamTls::read),
        Optional.ofNullable(fields.get("headers")).map(ServiceFields::headers),
        Optional.ofNullable(fields.get("canary")).map(ServiceFields::canary),
        guard,
        calls,
        methods == null ? List.of() : MethodRule.read(methods, name, guard, policy, calls),
        List.copyOf(rules),
        value.place());
  }

  private static CallRules calls(Map<String, YamlValue> fields) {
    YamlValue heartbeat = fields.get("heartbeat");
    return new CallRules(
        Optional.ofNullable(fields.get("timeout")).flatMap(each -> each.parse(Timeouts::optional)),
        false,
        CallRules.Visibility.ALL,
        heartbeat == null ? CallRules.DEFAULTS.heartbeat() : heartbeat.parse(Timeouts::parse));
  }

  private static String descriptors(YamlValue value) {
    if (!value.text().startsWith(REGISTRY)) {
      return value.path().toString();
    }
    if (!value.text().matches(REGISTRY + "///[^/]+/[^/]+")) {
      throw value.wrong("a file, or registry:///CONFIGURATION/ENTRY");
    }
    return value.text();
  }

  private static HeaderRules headers(YamlValue value) {
    Map<String, YamlValue> fields = value.fields("request", "response");
    return new HeaderRules(change(fields.get("request")), change(fields.get("response")));
  }

  private static HeaderRules.Change change(@Nullable YamlValue value) {
    if (value == null) {
      return HeaderRules.Change.NONE;
    }
    Map<String, YamlValue> fields = value.fields("set", "remove");
    YamlValue set = fields.get("set");
    YamlValue remove = fields.get("remove");
    return new HeaderRules.Change(
        set == null ? Map.of() : set.entries(HeaderRules::key, HeaderRules::value),
        remove == null
            ? Set.of()
            : remove.items().stream()
                .map(each -> each.parse(HeaderRules::key))
                .collect(Collectors.toSet()));
  }

  private static ServiceRoute.Next canary(YamlValue value) {
    Map<String, YamlValue> fields = value.fields(CANARY_FIELDS);
    return new ServiceRoute.Next(
        AddressList.target(value.required(fields, "to")), selection(value, fields));
  }

  /** Reads which requests a canary gets; HTTP routes have the same fields. */
  static Canary selection(YamlValue value, Map<String, YamlValue> fields) {
    YamlValue percent = fields.get("percent");
    YamlValue header = fields.get("header");
    if (percent == null && header == null) {
      throw value.problem("no calls for it", "percent, header or both");
    }
    return new Canary(
        percent == null ? 0 : percent.parse(Canary::millionths),
        Optional.ofNullable(fields.get("by")).map(each -> each.parse(HeaderRules::key)),
        Optional.ofNullable(header).map(each -> each.parse(Canary.Match::parse)));
  }

  private static HttpRule rule(YamlValue value) {
    Map<String, YamlValue> fields =
        value.fields(
            "method", "get", "put", "post", "delete", "patch", "custom", "body", "response_body");
    HttpRule.Builder rule = HttpRule.newBuilder();
    rule.setSelector(value.required(fields, "method").text());
    int paths = 0;
    for (String method : HTTP_METHODS) {
      YamlValue path = fields.get(method);
      if (path != null) {
        paths++;
        // Whether HttpRule.Builder overrides this method depends on the protoc of its release.
        Message.Builder generic = rule;
        generic.setField(HttpRule.getDescriptor().findFieldByName(method), template(path));
      }
    }
    YamlValue custom = fields.get("custom");
    if (custom != null) {
      paths++;
      Map<String, YamlValue> parts = custom.fields("kind", "path");
      rule.setCustom(
          CustomHttpPattern.newBuilder()
              .setKind(custom.required(parts, "kind").text())
              .setPath(template(custom.required(parts, "path"))));
    }
    if (paths != 1) {
      throw value.problem(paths + " paths", "one of get, put, post, delete, patch, custom");
    }
    YamlValue body = fields.get("body");
    YamlValue responseBody = fields.get("response_body");
    return rule.setBody(body == null ? "" : body.text())
        .setResponseBody(responseBody == null ? "" : responseBody.text())
        .build();
  }

  /** Checked here: the descriptor that it is for may not be known yet. */
  private static String template(YamlValue path) {
    var unused = path.parse(PathTemplate::parse);
    return path.text();
  }
}
