package io.quorate.gateway.internal.config;

import com.google.api.CustomHttpPattern;
import com.google.api.HttpRule;
import com.google.protobuf.Message;
import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.path.PathTemplate;
import io.quorate.resilience.PolicyConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a file says about a gateway.
 *
 * @param edge the side of the clients
 * @param etcd where the registry is, for targets {@code registry:///…}; empty without one
 */
public record GatewayFile(Edge edge, List<String> etcd, List<ServiceRoute> services) {
  private static final String[] FIELDS = with(EdgeFields.NAMES, "callers", "etcd", "services");

  private static final String[] SERVICE_FIELDS =
      with(
          GuardFields.NAMES,
          "name",
          "to",
          "canary",
          "descriptors",
          "policy",
          "http",
          "headers",
          "tls");

  private static final String[] CANARY_FIELDS = {"to", "percent", "by", "header"};

  /** What targets begin with that a registry resolves. */
  static final String REGISTRY = "registry:";

  private static final String[] HTTP_METHODS = {"get", "put", "post", "delete", "patch"};

  /**
   * Reads a file.
   *
   * @throws io.quorate.gateway.GatewayConfigException if it says something else
   */
  public static GatewayFile read(Path file) {
    YamlValue root = YamlValue.read(file);
    Map<String, YamlValue> fields = root.fields(FIELDS);
    YamlValue etcd = fields.get("etcd");
    YamlValue services = fields.get("services");
    if (services == null) {
      throw root.problem("no services", "services: a list");
    }
    Set<String> names = new HashSet<>();
    for (YamlValue service : services.items()) {
      Map<String, YamlValue> parts = service.fields(SERVICE_FIELDS);
      YamlValue name = service.required(parts, "name");
      if (!names.add(name.text())) {
        throw name.wrong("each service once");
      }
      if (!name.text().matches("\\*|\\w[\\w.-]*")) {
        throw name.wrong("a service with its package, such as shop.Orders, or \"*\"");
      }
      requireRegistry(parts.get("to"), etcd);
      requireRegistry(parts.get("descriptors"), etcd);
      if (parts.containsKey("canary")) {
        requireRegistry(parts.get("canary").fields(CANARY_FIELDS).get("to"), etcd);
      }
    }
    Callers callers =
        Optional.ofNullable(fields.get("callers"))
            .map(GuardFields::callers)
            .orElse(Callers.UNKNOWN);
    return new GatewayFile(
        EdgeFields.read(fields),
        etcd == null ? List.of() : etcd.items().stream().map(YamlValue::text).toList(),
        services.items().stream().map(each -> service(each, callers)).toList());
  }

  private static String[] with(List<String> others, String... own) {
    return Stream.concat(Stream.of(own), others.stream()).toArray(String[]::new);
  }

  private static void requireRegistry(@Nullable YamlValue target, @Nullable YamlValue etcd) {
    if (etcd == null && target != null && target.text().startsWith(REGISTRY)) {
      throw target.problem("\"" + target.text() + "\" without a registry", "etcd: its members");
    }
  }

  private static ServiceRoute service(YamlValue value, Callers callers) {
    Map<String, YamlValue> fields = value.fields(SERVICE_FIELDS);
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
    return new ServiceRoute(
        name,
        value.required(fields, "to").text(),
        Optional.ofNullable(descriptors).filter(each -> isTranscoded).map(GatewayFile::descriptors),
        isTranscoded,
        Optional.ofNullable(fields.get("policy")).map(each -> each.parse(PolicyConfig::parse)),
        Optional.ofNullable(fields.get("tls")).map(UpstreamTls::read),
        Optional.ofNullable(fields.get("headers")).map(GatewayFile::headers),
        Optional.ofNullable(fields.get("canary")).map(GatewayFile::canary),
        GuardFields.rules(name, fields, callers),
        List.copyOf(rules),
        value.place());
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
    YamlValue percent = fields.get("percent");
    YamlValue header = fields.get("header");
    if (percent == null && header == null) {
      throw value.problem("no calls for it", "percent, header or both");
    }
    return new ServiceRoute.Next(
        value.required(fields, "to").text(),
        new Canary(
            percent == null ? 0 : percent.parse(Canary::millionths),
            Optional.ofNullable(fields.get("by")).map(each -> each.parse(HeaderRules::key)),
            Optional.ofNullable(header).map(each -> each.parse(Canary.Match::parse))));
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
