package io.quorate.gateway.internal.config;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyMeters;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Publishes the meters of the active policies, which are named after their targets. Not
 * thread-safe.
 *
 * <p>A target's policies share their counters, and its gauges show their maximum. Removing a target
 * removes its policy meters.
 */
final class TargetMeters {
  private final MeterRegistry registry;
  private Map<String, Set<Policy>> reported = Map.of();

  TargetMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Reports these policies, and removes the meters of all other targets. */
  void follow(Stream<Map.Entry<String, Policy>> active) {
    Map<String, Set<Policy>> previous = reported;
    reported =
        active.collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toSet())));
    reported.forEach((target, policies) -> {
      if (!policies.equals(previous.get(target))) {
        PolicyMeters.reportAll(policies, registry);
      }
    });
    // Even if nothing has changed: a call that outlives its target registers its meters again.
    for (Meter meter : registry.getMeters()) {
      String target = meter.getId().getTag("quorate.resilience.policy");
      if (target != null && !reported.containsKey(target)) {
        registry.remove(meter);
      }
    }
  }
}
