package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of a policy for Micrometer, which the application has to have as a dependency. They have
 * the names and meanings of those of {@link Policy#report}.
 */
public final class PolicyMeters {
  private PolicyMeters() {}

  /**
   * Reports metrics of a policy from now on, and to nobody else. Where two policies have one name,
   * gauges show the one that was reported last.
   */
  public static void report(Policy policy, MeterRegistry registry) {
    PolicyRuntime runtime = requireNonNull(policy, "policy").runtime();
    runtime.report(new Reports(requireNonNull(registry, "registry"), runtime));
  }

  private static String name(String metric) {
    return "quorate.resilience." + metric;
  }

  private static final class Reports implements CallReports {
    private final MeterRegistry registry;
    private final PolicyRuntime runtime;
    private final Tags tags;
    private final List<Meter> gauges;

    /** By the type of error: finding a meter in a registry costs more than recording. */
    private final Map<String, Timer> attempts = new ConcurrentHashMap<>();

    Reports(MeterRegistry registry, PolicyRuntime runtime) {
      this.registry = registry;
      this.runtime = runtime;
      tags = Tags.of("quorate.resilience.policy", runtime.context().policy());
      gauges =
          List.of(
              gauge("in_flight", now -> now.gate().inFlight()),
              gauge("limit", now -> now.gate().limit()),
              gauge("breaker.open", now -> now.breaker().isClosed() ? 0 : 1));
    }

    private Gauge gauge(String name, ToDoubleFunction<PolicySettings> value) {
      // Else a registry keeps the one that it has under this name.
      registry.find(name(name)).tags(tags).gauges().forEach(registry::remove);
      return Gauge.builder(name(name), runtime, policy -> value.applyAsDouble(policy.settings()))
          .tags(tags)
          .register(registry);
    }

    @Override
    public void ended(long latencyNanos, @Nullable Throwable failure) {
      // Prometheus wants the same tags on all.
      attempts
          .computeIfAbsent(
              failure == null ? "none" : CallReports.name(failure),
              error -> registry.timer(name("attempt.duration"), tags.and("error.type", error)))
          .record(latencyNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void refused(CallRefusedException.Reason reason) {
      registry
          .counter(
              name("refusals"),
              tags.and("quorate.resilience.reason", reason.name().toLowerCase(Locale.ROOT)))
          .increment();
    }

    @Override
    public void retried() {
      registry.counter(name("retries"), tags).increment();
    }

    @Override
    public void close() {
      // By identity: a later policy may have taken the name.
      Set<Meter> own = Collections.newSetFromMap(new IdentityHashMap<>());
      own.addAll(gauges);
      registry.getMeters().stream().filter(own::contains).forEach(registry::remove);
    }
  }
}
