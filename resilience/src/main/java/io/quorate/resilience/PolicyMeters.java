package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.core.internal.Minimum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the metrics of a policy to Micrometer, which the application must have as a dependency.
 * They have the same names and meanings as those of {@link Policy#report}.
 *
 * <p>A failure to record a metric is logged once and never changes the result of a call.
 */
public final class PolicyMeters {
  private static final Logger log = LoggerFactory.getLogger(PolicyMeters.class);

  private static final Map<String, ToDoubleFunction<PolicySettings>> GAUGES =
      Map.of(
          name("in_flight"), now -> now.gate().inFlight(),
          name("limit"), now -> now.gate().limit(),
          name("breaker.open"), now -> now.breaker().isClosed() ? 0 : 1);

  private PolicyMeters() {}

  /**
   * Reports the metrics of a policy to this registry from now on, instead of any earlier
   * destination. If two policies have the same name, gauges show the one that was reported last.
   *
   * @throws IllegalStateException if Micrometer is older than the oldest supported version
   */
  public static void report(Policy policy, MeterRegistry registry) {
    Minimum.require(PolicyMeters.class, Minimum.MICROMETER);
    PolicyRuntime runtime = requireNonNull(policy, "policy").runtime();
    requireNonNull(registry, "registry");
    List<Meter> gauges = new ArrayList<>();
    GAUGES.forEach((name, value) -> {
      var gauge = Gauge.builder(name, runtime, each -> value.applyAsDouble(each.settings()));
      gauges.add(replace(name, runtime.context().policy(), gauge, registry));
    });
    runtime.report(new Reports(registry, runtime, gauges));
  }

  /**
   * Works like {@link #report} for several policies. Those with the same name share their counters
   * and timers, and their gauges show the maximum. The gauges keep these policies in memory until
   * that name is reported again, or they are removed from the registry.
   *
   * @throws IllegalStateException if Micrometer is older than the oldest supported version
   */
  public static void reportAll(Collection<Policy> policies, MeterRegistry registry) {
    Minimum.require(PolicyMeters.class, Minimum.MICROMETER);
    requireNonNull(registry, "registry");
    requireNonNull(policies, "policies").stream()
        .collect(Collectors.groupingBy(each -> each.runtime().context().policy()))
        .forEach((name, group) -> reportGroup(name, group, registry));
  }

  private static void reportGroup(String policy, List<Policy> group, MeterRegistry registry) {
    List<PolicyRuntime> runtimes = group.stream().map(Policy::runtime).toList();
    runtimes.forEach(each -> each.report(new Reports(registry, each, List.of())));
    GAUGES.forEach((name, value) -> {
      Supplier<Number> max =
          () ->
              runtimes.stream().map(PolicyRuntime::settings).mapToDouble(value).max().orElseThrow();
      replace(name, policy, Gauge.builder(name, max), registry);
    });
  }

  /** Removes any existing gauge with this name first, which the registry would otherwise keep. */
  private static Gauge replace(
      String name, String policy, Gauge.Builder<?> gauge, MeterRegistry registry) {
    registry.find(name).tags(tags(policy)).gauges().forEach(registry::remove);
    return gauge.tags(tags(policy)).register(registry);
  }

  private static Tags tags(String policy) {
    return Tags.of("quorate.resilience.policy", policy);
  }

  private static String name(String metric) {
    return "quorate.resilience." + metric;
  }

  private static final class Reports implements CallReports {
    private final MeterRegistry registry;
    private final PolicyRuntime runtime;
    private final Tags tags;
    private final List<Meter> gauges;

    /** Timers cached by error type, because a registry lookup costs more than recording a value. */
    private final Map<String, Timer> attempts = new ConcurrentHashMap<>();

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /** Creates a recipient that removes {@code gauges} when it is replaced. */
    Reports(MeterRegistry registry, PolicyRuntime runtime, List<Meter> gauges) {
      this.registry = registry;
      this.runtime = runtime;
      this.gauges = gauges;
      tags = tags(runtime.context().policy());
    }

    @Override
    public void ended(long latencyNanos, @Nullable Throwable failure) {
      try {
        // Prometheus requires the same tag keys on all meters of one name.
        attempts
            .computeIfAbsent(failure == null ? "none" : CallReports.name(failure), this::timer)
            .record(latencyNanos, TimeUnit.NANOSECONDS);
      } catch (RuntimeException | LinkageError e) {
        failed(e);
      }
    }

    /**
     * Uses the builder, since the registry's overloads for {@link Tags} are missing in Micrometer
     * 1.15.
     */
    private Timer timer(String error) {
      return Timer.builder(name("attempt.duration"))
          .tags(tags.and("error.type", error))
          .register(registry);
    }

    @Override
    public void refused(CallRefusedException.Reason reason) {
      count(
          "refusals",
          tags.and("quorate.resilience.reason", reason.name().toLowerCase(Locale.ROOT)));
    }

    @Override
    public void retried() {
      count("retries", tags);
    }

    private void count(String metric, Tags all) {
      try {
        Counter.builder(name(metric)).tags(all).register(registry).increment();
      } catch (RuntimeException | LinkageError e) {
        failed(e);
      }
    }

    /** A meter filter or a conflicting meter can throw when the call has already taken effect. */
    private void failed(Throwable failure) {
      if (hasFailed.compareAndSet(false, true)) {
        log.warn("policy.metrics.failed policy={}", runtime.context().policy(), failure);
      }
    }

    @Override
    public void close() {
      // Compare by identity, because a later policy may have registered gauges with the same name.
      Set<Meter> own = Collections.newSetFromMap(new IdentityHashMap<>());
      own.addAll(gauges);
      registry.getMeters().stream().filter(own::contains).forEach(registry::remove);
    }
  }
}
