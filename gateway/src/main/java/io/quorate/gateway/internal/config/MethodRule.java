package io.quorate.gateway.internal.config;

import io.quorate.gateway.internal.call.CallRules;
import io.quorate.gateway.internal.call.CallRules.Visibility;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.resilience.PolicyConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of one gRPC method, including those that it inherits from its service.
 *
 * @param method {@code SERVICE/METHOD}; on the route for all services also {@code SERVICE/*}
 * @param place the position in the file, for error messages
 */
record MethodRule(
    String method, GuardRules guard, Optional<PolicyConfig> policy, CallRules calls, String place) {

  /** Reads the {@code rules} of a service; one entry may name several methods. */
  static List<MethodRule> read(
      List<YamlValue> rules,
      String service,
      GuardRules guard,
      Optional<PolicyConfig> policy,
      CallRules calls) {
    List<MethodRule> all = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (YamlValue rule : rules) {
      YamlFields fields = RouteFields.of(rule, "method", "hidden", "subscription");
      List<YamlValue> methods = fields.required("method").items();
      if (methods.isEmpty()) {
        throw rule.problem("no method", "a name, or a list of names");
      }
      GuardRules own = GuardFields.within(guard, name(service, methods.getFirst()), fields);
      for (YamlValue method : methods) {
        String name = name(service, method);
        if (!seen.add(name.toLowerCase(Locale.ROOT))) {
          throw method.wrong("each method in one rule only");
        }
        all.add(
            new MethodRule(
                name,
                own,
                RouteFields.policy(fields).or(() -> policy),
                calls(fields, calls),
                method.place()));
      }
    }
    return List.copyOf(all);
  }

  private static String name(String service, YamlValue method) {
    if (service.equals(RouteTable.ANY_SERVICE)) {
      return method.matching(
          "\\w[\\w.-]*/(\\w+|\\*)",
          "SERVICE/METHOD or SERVICE/*, because the route is for all services");
    }
    return service + "/" + method.matching("\\w+", "the name of a method of " + service);
  }

  private static CallRules calls(YamlFields fields, CallRules service) {
    return new CallRules(
        RouteFields.timeout(fields, "timeout", service.timeout()),
        fields.has("timeout"),
        switch (fields.text("hidden").orElse("false").toLowerCase(Locale.ROOT)) {
          case "false" -> Visibility.ALL;
          case "grpc" -> Visibility.JSON_ONLY;
          case "true" -> Visibility.NONE;
          default -> throw fields.required("hidden").wrong("true, false or grpc");
        },
        RouteFields.timeout(fields, "idle_timeout", service.idleTimeout()),
        service.heartbeat(),
        fields.flag("subscription", false));
  }

  /** Returns a human-readable description of the rule. */
  String line() {
    String access =
        guard.describe(calls.timeout(), policy.isPresent())
            + (calls.isSubscription() ? ", subscription" : "");
    return "  rule "
        + method
        + ": "
        + switch (calls.visibility()) {
          case ALL -> access;
          case JSON_ONLY -> access + ", hidden from gRPC";
          case NONE -> "hidden";
        };
  }
}
