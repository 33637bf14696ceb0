package io.quorate.gateway.internal.config;

import static java.util.Objects.requireNonNull;

import io.quorate.gateway.internal.call.CallRules;
import io.quorate.gateway.internal.call.CallRules.Visibility;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.resilience.PolicyConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings of one gRPC method, including those that it inherits from its service.
 *
 * @param method {@code SERVICE/METHOD}; on the route for all services also {@code SERVICE/*}
 * @param place the position in the file, for error messages
 */
record MethodRule(
    String method, GuardRules guard, Optional<PolicyConfig> policy, CallRules calls, String place) {
  private static final String[] FIELDS =
      Stream.concat(Stream.of("method", "policy", "timeout", "hidden"), GuardFields.NAMES.stream())
          .toArray(String[]::new);

  /** Reads the {@code rules} of a service; one entry may name several methods. */
  static List<MethodRule> read(
      YamlValue rules,
      String service,
      GuardRules guard,
      Optional<PolicyConfig> policy,
      CallRules calls) {
    List<MethodRule> all = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (YamlValue rule : rules.items()) {
      Map<String, YamlValue> fields = rule.fields(FIELDS);
      List<YamlValue> methods = rule.required(fields, "method").items();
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
                Optional.ofNullable(fields.get("policy"))
                    .map(each -> each.parse(PolicyConfig::parse))
                    .or(() -> policy),
                calls(fields, calls),
                method.place()));
      }
    }
    return List.copyOf(all);
  }

  private static String name(String service, YamlValue method) {
    if (service.equals(RouteTable.ANY_SERVICE)) {
      if (!method.text().matches("\\w[\\w.-]*/(\\w+|\\*)")) {
        throw method.wrong("SERVICE/METHOD or SERVICE/*, because the route is for all services");
      }
      return method.text();
    }
    if (!method.text().matches("\\w+")) {
      throw method.wrong("the name of a method of " + service);
    }
    return service + "/" + method.text();
  }

  private static CallRules calls(Map<String, YamlValue> fields, CallRules service) {
    YamlValue timeout = fields.get("timeout");
    YamlValue hidden = fields.get("hidden");
    return new CallRules(
        timeout == null ? service.timeout() : timeout.parse(Timeouts::optional),
        timeout != null,
        switch (hidden == null ? "false" : hidden.text()) {
          case "false" -> Visibility.ALL;
          case "grpc" -> Visibility.JSON_ONLY;
          case "true" -> Visibility.NONE;
          default -> throw requireNonNull(hidden).wrong("true, false or grpc");
        },
        service.heartbeat());
  }
}
