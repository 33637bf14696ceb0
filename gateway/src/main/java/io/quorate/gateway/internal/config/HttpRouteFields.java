package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.http.ClientTls;
import io.quorate.gateway.internal.proxy.HttpRoute;
import io.quorate.gateway.internal.proxy.HttpTarget;
import io.quorate.gateway.internal.proxy.RequestPath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads {@code routes}, the plain HTTP upstreams of a configuration file. */
final class HttpRouteFields {
  private static final Pattern HOST =
      Pattern.compile("(\\*\\.)?[\\w-]+(\\.[\\w-]+)*|\\[[0-9a-f:.]+]");

  private HttpRouteFields() {}

  /**
   * Reads a list of routes.
   *
   * @param hasRegistry whether the file configures a registry
   * @param warnings receives a line for each route without a timeout
   */
  static List<HttpRoute> read(
      List<YamlValue> routes, Callers callers, boolean hasRegistry, List<String> warnings) {
    List<HttpRoute> all = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, String> owners = new HashMap<>();
    for (YamlValue value : routes) {
      HttpRoute route = route(value, callers, hasRegistry, warnings);
      if (!names.add(route.name())) {
        throw value.problem("the name " + route.name() + " twice", "each name once");
      }
      for (String host : route.hosts()) {
        String owner = owners.put(host + route.path().lenient(), route.name());
        if (owner != null) {
          throw value.problem("the same host and path as " + owner, "each pair once");
        }
      }
      all.add(route);
    }
    all.forEach(route -> requireReachableRules(route, all));
    return List.copyOf(all);
  }

  /** A rule for paths that another route takes would silently protect nothing. */
  private static void requireReachableRules(HttpRoute route, List<HttpRoute> all) {
    for (HttpRoute.Rule rule : route.rules()) {
      for (HttpRoute other : all) {
        if (other.path().lenient().length() > route.path().lenient().length()
            && other.path().covers(rule.path(), true)
            && other.hosts().containsAll(route.hosts())) {
          throw new GatewayConfigException(
              "%s%s: a rule for %s, which the route %s serves; move the rule to that route"
                  .formatted(route.place(), route.name(), rule.path().literal(), other.name()));
        }
      }
    }
  }

  private static HttpRoute route(
      YamlValue value, Callers callers, boolean hasRegistry, List<String> warnings) {
    YamlFields fields =
        RouteFields.of(
            value,
            "name",
            "host",
            "to",
            "strip_prefix",
            "replace_prefix",
            "tls",
            "headers",
            "canary",
            "rules",
            "path");
    if (!hasRegistry) {
      RouteFields.requireNoRegistry(fields);
    }
    YamlValue name = fields.required("name");
    name.matching("\\w[\\w.-]*", "letters, digits and . _ -");
    RouteFields.warnIfNoTimeout(name.text(), fields, warnings);
    RequestPath path =
        fields.parse("path", RequestPath::prefix).orElseGet(() -> RequestPath.prefix("/"));
    if (fields.has("replace_prefix") && fields.flag("strip_prefix", false)) {
      throw value.problem("strip_prefix with replace_prefix", "only one of them");
    }
    Optional<UpstreamTls> tls = fields.optional("tls").map(UpstreamTls::read);
    Function<YamlValue, HttpTarget> targets = to -> target(to, tls.isPresent());
    return new HttpRoute(
        name.text(),
        fields.optional("host").map(HttpRouteFields::hosts).orElse(List.of(HttpRoute.ANY)),
        path,
        fields.flag("strip_prefix", false) && !path.literal().isEmpty(),
        fields.parse("replace_prefix", RequestPath::prefix),
        targets.apply(fields.required("to")),
        () -> tls.map(UpstreamTls::load).orElse(ClientTls.DEFAULTS),
        RouteFields.edits(fields, "request", HttpRoute::headerName),
        RouteFields.edits(fields, "response", HttpRoute::headerName),
        RouteFields.split(fields, targets),
        HttpRuleFields.read(name.text(), path, fields, callers),
        value.place());
  }

  private static List<String> hosts(YamlValue value) {
    List<String> hosts = new ArrayList<>();
    for (YamlValue each : value.someItems("at least one host")) {
      hosts.add(each.text().toLowerCase(Locale.ROOT));
      if (!HOST.matcher(hosts.getLast()).matches()) {
        throw each.wrong("an ASCII name without a port, such as shop.example or *.shop.example");
      }
    }
    return List.copyOf(hosts);
  }

  private static HttpTarget target(YamlValue to, boolean hasTls) {
    HttpTarget all = null;
    for (YamlValue each : to.someItems("at least one address")) {
      HttpTarget one = each.parse(text -> HttpTarget.parse(text, hasTls));
      HttpTarget before = all;
      all = before == null ? one : each.parse(text -> before.and(one));
    }
    return requireNonNull(all);
  }
}
