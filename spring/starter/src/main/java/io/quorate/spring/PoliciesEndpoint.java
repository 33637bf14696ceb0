package io.quorate.spring;

import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** The Actuator endpoint that shows the state and the settings of each policy. */
@Endpoint(id = "policies")
final class PoliciesEndpoint {
  private final Policies policies;

  PoliciesEndpoint(Policies policies) {
    this.policies = policies;
  }

  /** Returns the details of the health indicator, which is always up: a restart would not help. */
  static Map<String, Object> statuses(Policies policies) {
    Map<String, Object> details = new TreeMap<>();
    policies.all().forEach((name, policy) -> details.put(name, policy.status()));
    return details;
  }

  @ReadOperation
  Map<String, Object> list() {
    Map<String, Object> all = new TreeMap<>();
    policies
        .all()
        .forEach((name, policy) ->
            all.put(name, Map.of("status", policy.status(), "config", policy.config().toString())));
    return all;
  }
}
