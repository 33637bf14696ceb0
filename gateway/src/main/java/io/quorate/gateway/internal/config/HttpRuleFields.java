package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.internal.guard.Callers;
import io.quorate.gateway.internal.proxy.HttpRoute;
import io.quorate.gateway.internal.proxy.HttpRoutes;
import io.quorate.gateway.internal.proxy.RequestPath;
import io.quorate.resilience.PolicyConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads the {@code rules} of an HTTP route. All rules that cover a request apply, the more specific
 * ones last, so a rule for {@code /admin/reports} keeps the scopes of one for {@code /admin}.
 */
final class HttpRuleFields {
  /** A rule as it is written; without methods it covers all. */
  private record Written(RequestPath path, Set<String> methods, Map<String, YamlValue> fields) {
    boolean covers(RequestPath other, String method) {
      return path.covers(other, true)
          && (methods.isEmpty()
              || methods.contains(method)
              || (method.equals("HEAD") && methods.contains("GET")));
    }
  }

  private HttpRuleFields() {}

  /** Returns the fields of a route or a rule: those that both have, and the given ones. */
  static Map<String, YamlValue> fields(YamlValue value, String... own) {
    return value.fields(
        Stream.of(List.of(own), List.of("path", "timeout", "policy"), GuardFields.NAMES)
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  /** Returns the effective rules of a route, the most specific first and the route's own last. */
  static List<HttpRoute.Rule> read(
      String name, RequestPath path, Map<String, YamlValue> fields, Callers callers) {
    HttpRoute.Rule base =
        new HttpRoute.Rule(
            path,
            HttpRoute.ANY,
            GuardFields.rules("route " + name, fields, callers),
            policy(fields),
            timeout(fields),
            false);
    List<Written> written = new ArrayList<>();
    Set<String> methods = new LinkedHashSet<>(List.of(HttpRoute.ANY, "HEAD"));
    for (YamlValue each :
        fields.containsKey("rules")
            ? requireNonNull(fields.get("rules")).items()
            : List.<YamlValue>of()) {
      written.add(written(each, path, written));
      methods.addAll(written.getLast().methods);
    }
    written.sort(
        Comparator.<Written>comparingInt(each -> each.path.lenient().length())
            .thenComparing(each -> !each.methods.isEmpty()));
    List<HttpRoute.Rule> rules = new ArrayList<>(List.of(base));
    for (RequestPath prefix : written.stream().map(Written::path).distinct().toList()) {
      List<Written> general =
          written.stream().filter(each -> each.covers(prefix, HttpRoute.ANY)).toList();
      for (String method : methods) {
        List<Written> chain = written.stream().filter(each -> each.covers(prefix, method)).toList();
        boolean isNew = !chain.isEmpty() && chain.getLast().path.equals(prefix);
        if (isNew && (method.equals(HttpRoute.ANY) || !chain.equals(general))) {
          HttpRoute.Rule rule = base;
          StringBuilder id = new StringBuilder("route ").append(name);
          for (Written each : chain) {
            id.append(' ').append(each.methods).append(each.path.literal());
            rule = within(rule, each, method, id.toString());
          }
          rules.add(rule);
        }
      }
    }
    return List.copyOf(rules.reversed());
  }

  private static Written written(YamlValue value, RequestPath route, List<Written> before) {
    Map<String, YamlValue> fields = fields(value, "methods", "hidden");
    YamlValue prefix = fields.get("path");
    RequestPath path = prefix == null ? route : prefix.parse(RequestPath::prefix);
    if (prefix != null && !route.covers(path, false)) {
      throw prefix.wrong("a path that begins with the route's, " + route.literal());
    }
    YamlValue listed = fields.get("methods");
    Set<String> methods = new TreeSet<>();
    for (YamlValue each : listed == null ? List.<YamlValue>of() : listed.items()) {
      if (!HttpRoutes.isMethod(each.text())) {
        throw each.wrong("a method in upper case, such as POST");
      }
      methods.add(each.text());
    }
    if (methods.isEmpty() && (listed != null || prefix == null)) {
      throw value.problem("a rule that selects nothing", "a path, at least one method, or both");
    }
    for (Written other : before) {
      if (other.path.lenient().equals(path.lenient())
          && (!other.path.equals(path)
              || other.methods.equals(methods)
              || !Collections.disjoint(other.methods, methods))) {
        throw value.problem(
            "a second rule for the same requests", "each path and method once, in one spelling");
      }
    }
    return new Written(path, methods, fields);
  }

  private static HttpRoute.Rule within(
      HttpRoute.Rule outer, Written rule, String method, String name) {
    return new HttpRoute.Rule(
        rule.path,
        method,
        GuardFields.within(outer.guard(), name, rule.fields),
        policy(rule.fields).or(outer::policy),
        rule.fields.containsKey("timeout") ? timeout(rule.fields) : outer.timeout(),
        Optional.ofNullable(rule.fields.get("hidden"))
            .map(GuardFields::yesOrNo)
            .orElse(outer.isHidden()));
  }

  private static Optional<PolicyConfig> policy(Map<String, YamlValue> fields) {
    return Optional.ofNullable(fields.get("policy")).map(each -> each.parse(PolicyConfig::parse));
  }

  private static Optional<Duration> timeout(Map<String, YamlValue> fields) {
    return Optional.ofNullable(fields.get("timeout"))
        .flatMap(each -> each.parse(Timeouts::optional));
  }
}
