package io.quorate.gateway.internal.config;

import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.proxy.ClientTls;
import io.quorate.gateway.internal.proxy.HeaderEdits;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
      YamlValue routes, Callers callers, boolean hasRegistry, List<String> warnings) {
    List<HttpRoute> all = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, String> owners = new HashMap<>();
    for (YamlValue value : routes.items()) {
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
              "%s%s: a rule for %s, which the route %s serves (expected: the rule in that route)"
                  .formatted(route.place(), route.name(), rule.path().literal(), other.name()));
        }
      }
    }
  }

  private static HttpRoute route(
      YamlValue value, Callers callers, boolean hasRegistry, List<String> warnings) {
    Map<String, YamlValue> fields =
        HttpRuleFields.fields(
            value, "name", "host", "to", "strip_prefix", "tls", "headers", "canary", "rules");
    YamlValue name = value.required(fields, "name");
    if (!name.text().matches("\\w[\\w.-]*")) {
      throw name.wrong("letters, digits and . _ -");
    }
    Timeouts.warnIfMissing(value, name.text(), fields, warnings);
    RequestPath path =
        Optional.ofNullable(fields.get("path"))
            .map(each -> each.parse(RequestPath::prefix))
            .orElseGet(() -> RequestPath.prefix("/"));
    Optional<UpstreamTls> tls = Optional.ofNullable(fields.get("tls")).map(UpstreamTls::read);
    Function<YamlValue, HttpTarget> targets = to -> target(to, tls.isPresent(), hasRegistry);
    Map<String, YamlValue> headers =
        Optional.ofNullable(fields.get("headers"))
            .map(each -> each.fields("request", "response"))
            .orElse(Map.of());
    return new HttpRoute(
        name.text(),
        Optional.ofNullable(fields.get("host"))
            .map(HttpRouteFields::hosts)
            .orElse(List.of(HttpRoute.ANY)),
        path,
        Optional.ofNullable(fields.get("strip_prefix")).map(GuardFields::yesOrNo).orElse(false)
            && !path.literal().isEmpty(),
        targets.apply(value.required(fields, "to")),
        () -> tls.map(UpstreamTls::loadForHttp).orElse(ClientTls.DEFAULTS),
        edits(headers.get("request")),
        edits(headers.get("response")),
        Optional.ofNullable(fields.get("canary")).map(each -> split(each, targets)),
        HttpRuleFields.read(name.text(), path, fields, callers),
        value.place());
  }

  private static List<String> hosts(YamlValue value) {
    List<String> hosts = new ArrayList<>();
    for (YamlValue each : value.items()) {
      hosts.add(each.text().toLowerCase(Locale.ROOT));
      if (!HOST.matcher(hosts.getLast()).matches()) {
        throw each.wrong("an ASCII name without a port, such as shop.example or *.shop.example");
      }
    }
    if (hosts.isEmpty()) {
      throw value.problem("an empty list", "at least one host");
    }
    return List.copyOf(hosts);
  }

  private static HttpTarget target(YamlValue to, boolean hasTls, boolean hasRegistry) {
    HttpTarget all = null;
    for (YamlValue each : to.items()) {
      HttpTarget one = each.parse(text -> HttpTarget.parse(text, hasTls));
      if (one.usesRegistry() && !hasRegistry) {
        throw each.problem("\"" + each.text() + "\" without a registry", "etcd: its members");
      }
      HttpTarget before = all;
      all = before == null ? one : each.parse(text -> before.and(one));
    }
    if (all == null) {
      throw to.problem("an empty list", "at least one address");
    }
    return all;
  }

  private static HeaderEdits edits(@Nullable YamlValue value) {
    if (value == null) {
      return HeaderEdits.NONE;
    }
    Map<String, YamlValue> fields = value.fields("set", "remove");
    YamlValue set = fields.get("set");
    YamlValue remove = fields.get("remove");
    return new HeaderEdits(
        set == null ? Map.of() : set.entries(HeaderEdits::name, HeaderRules::value),
        remove == null
            ? Set.of()
            : remove.items().stream()
                .map(each -> each.parse(HeaderEdits::name))
                .collect(Collectors.toSet()));
  }

  private static HttpRoute.Split split(YamlValue value, Function<YamlValue, HttpTarget> targets) {
    Map<String, YamlValue> fields = value.fields("to", "percent", "by", "header");
    return new HttpRoute.Split(
        targets.apply(value.required(fields, "to")), ServiceFields.selection(value, fields));
  }
}
