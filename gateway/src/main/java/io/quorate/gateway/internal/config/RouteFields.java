package io.quorate.gateway.internal.config;

import io.quorate.core.internal.Passwords;
import io.quorate.gateway.internal.call.Canary;
import io.quorate.gateway.internal.call.HeaderRules;
import io.quorate.gateway.internal.http.HeaderEdits;
import io.quorate.resilience.PolicyConfig;
import io.quorate.resilience.internal.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the fields that gRPC routes, HTTP routes and their rules have in common. */
final class RouteFields {
  private static final Duration DURATION_MAX = Duration.ofHours(1_000_000);

  private RouteFields() {}

  /** Returns the fields of a route or a rule: the given ones, and those that all of them have. */
  static YamlFields of(YamlValue value, String... own) {
    return value.fields(
        Stream.of(List.of(own), List.of("timeout", "idle_timeout", "policy"), GuardFields.NAMES)
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  /** Adds a warning if a route has neither a timeout nor a policy, which includes one. */
  static void warnIfNoTimeout(String name, YamlFields fields, List<String> warnings) {
    if (!fields.has("timeout") && !fields.has("policy")) {
      warnings.add(
          fields.mapping().place()
              + name
              + ": no timeout, so requests to a hanging upstream wait forever; set one,"
              + " such as timeout: 10s, or timeout: none");
    }
  }

  /** Reads a timeout, which is a duration or {@code none}. */
  static Optional<Duration> timeout(YamlFields fields, String name, Optional<Duration> inherited) {
    return fields.has(name)
        ? fields
            .optional(name)
            .filter(value -> !value.text().equals("none"))
            .map(value -> value.parse(RouteFields::duration))
        : inherited;
  }

  static Duration durationOrZero(String text) {
    return DurationText.parse(text).filter(Duration::isZero).orElseGet(() -> duration(text));
  }

  static Duration duration(String text) {
    return DurationText.parse(text)
        .filter(each -> each.toMillis() > 0 && each.compareTo(DURATION_MAX) < 0)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "\"%s\" (expected: %s, from 1ms to 999999h)"
                    .formatted(text, DurationText.EXPECTED)));
  }

  static Optional<PolicyConfig> policy(YamlFields fields) {
    return fields.parse("policy", PolicyConfig::parse);
  }

  /** Rejects a route that refers to the registry, for a file that configures none. */
  static void requireNoRegistry(YamlFields route) {
    for (var targets :
        List.of(route.items("to"), route.items("descriptors"), canary(route).items("to"))) {
      for (YamlValue target : targets) {
        if (target.text().startsWith(GatewayFile.REGISTRY)) {
          throw target.problem(
              "\"" + Passwords.maskUrl(target.text()) + "\" without a registry",
              "the URLs of etcd's members under etcd");
        }
      }
    }
  }

  private static YamlFields canary(YamlFields route) {
    return route.section("canary", "to", "percent", "by", "header");
  }

  /** Reads {@code canary}, with the protocol's parser for targets. */
  static <T> Optional<Canary.Split<T>> split(YamlFields route, Function<YamlValue, T> targets) {
    if (!route.has("canary")) {
      return Optional.empty();
    }
    YamlFields fields = canary(route);
    T target = targets.apply(fields.required("to"));
    if (!fields.has("percent") && !fields.has("header")) {
      throw fields.mapping().problem("selects no requests", "percent, header or both");
    }
    Canary canary =
        new Canary(
            fields.parse("percent", Canary::millionths).orElse(0),
            fields.parse("by", HeaderRules::key),
            fields.parse("header", Canary.Match::parse));
    return Optional.of(new Canary.Split<>(target, canary));
  }

  /** Reads one direction of {@code headers}, with the protocol's parser for names. */
  static <K> HeaderEdits<K> edits(YamlFields route, String direction, Function<String, K> names) {
    YamlFields fields =
        route.section("headers", "request", "response").section(direction, "set", "remove");
    return new HeaderEdits<>(
        fields.has("set") ? fields.required("set").entries(names, HeaderRules::value) : Map.of(),
        fields.items("remove").stream().map(each -> each.parse(names)).collect(Collectors.toSet()));
  }
}
