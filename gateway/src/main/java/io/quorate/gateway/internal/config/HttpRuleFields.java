package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.proxy.HttpRoute;
import io.quorate.gateway.internal.proxy.HttpRoutes;
import io.quorate.gateway.internal.proxy.RequestPath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the {@code rules} of an HTTP route. All rules that cover a request apply, the more specific
 * ones last, so a rule for {@code /admin/reports} keeps the scopes of one for {@code /admin}.
 */
final class HttpRuleFields {
  /**
   * A rule as declared in the file, before inheritance. An empty method set matches every method.
   */
  private record Declared(RequestPath path, Set<String> methods, YamlFields fields) {
    boolean covers(RequestPath other, String method) {
      return path.covers(other, true)
          && (methods.isEmpty()
              || methods.contains(method)
              || (method.equals("HEAD") && methods.contains("GET")));
    }
  }

  private HttpRuleFields() {}

  /** Returns the effective rules of a route, the most specific first and the route's own last. */
  static List<HttpRoute.Rule> read(
      String name, RequestPath path, YamlFields fields, Callers callers) {
    HttpRoute.Rule base =
        new HttpRoute.Rule(
            path,
            HttpRoute.ANY,
            GuardFields.rules("route " + name, fields, callers),
            RouteFields.policy(fields),
            RouteFields.timeout(fields, "timeout", Optional.empty()),
            RouteFields.timeout(fields, "idle_timeout", Optional.empty()),
            false);
    List<Declared> declared = new ArrayList<>();
    Set<String> methods = new LinkedHashSet<>(List.of(HttpRoute.ANY, "HEAD"));
    for (YamlValue each : fields.items("rules")) {
      declared.add(declared(each, path, declared));
      methods.addAll(declared.getLast().methods);
    }
    declared.sort(
        Comparator.<Declared>comparingInt(each -> each.path.lenient().length())
            .thenComparing(each -> !each.methods.isEmpty()));
    List<HttpRoute.Rule> rules = new ArrayList<>(List.of(base));
    for (RequestPath prefix : declared.stream().map(Declared::path).distinct().toList()) {
      List<Declared> general =
          declared.stream().filter(each -> each.covers(prefix, HttpRoute.ANY)).toList();
      for (String method : methods) {
        List<Declared> chain =
            declared.stream().filter(each -> each.covers(prefix, method)).toList();
        boolean isNew = !chain.isEmpty() && chain.getLast().path.equals(prefix);
        if (isNew && (method.equals(HttpRoute.ANY) || !chain.equals(general))) {
          HttpRoute.Rule rule = base;
          StringBuilder id = new StringBuilder("route ").append(name);
          for (Declared each : chain) {
            id.append(' ').append(each.methods).append(each.path.literal());
            rule = within(rule, each, method, id.toString());
          }
          rules.add(rule);
        }
      }
    }
    return List.copyOf(rules.reversed());
  }

  private static Declared declared(YamlValue value, RequestPath route, List<Declared> before) {
    YamlFields fields = RouteFields.of(value, "methods", "hidden", "path");
    RequestPath path = fields.parse("path", RequestPath::prefix).orElse(route);
    if (!route.covers(path, false)) {
      throw fields
          .required("path")
          .wrong("a path that begins with the route's, " + route.literal());
    }
    Set<String> methods = new TreeSet<>();
    for (YamlValue each : fields.items("methods")) {
      if (!HttpRoutes.isMethod(each.text())) {
        throw each.wrong("a method in upper case, such as POST");
      }
      methods.add(each.text());
    }
    if (methods.isEmpty() && (fields.has("methods") || !fields.has("path"))) {
      throw value.problem("a rule that selects nothing", "a path, at least one method, or both");
    }
    for (Declared other : before) {
      if (other.path.lenient().equals(path.lenient())
          && (!other.path.equals(path)
              || other.methods.equals(methods)
              || !Collections.disjoint(other.methods, methods))) {
        throw value.problem(
            "a second rule for the same requests", "each path and method once, in one spelling");
      }
    }
    return new Declared(path, methods, fields);
  }

  private static HttpRoute.Rule within(
      HttpRoute.Rule outer, Declared rule, String method, String name) {
    return new HttpRoute.Rule(
        rule.path,
        method,
        GuardFields.within(outer.guard(), name, rule.fields),
        RouteFields.policy(rule.fields).or(outer::policy),
        RouteFields.timeout(rule.fields, "timeout", outer.timeout()),
        RouteFields.timeout(rule.fields, "idle_timeout", outer.idleTimeout()),
        rule.fields.flag("hidden", outer.isHidden()));
  }
}
