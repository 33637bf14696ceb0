package io.quorate.resilience;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.core.internal.Minimum;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;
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

    /** Timers cached by error type, because a registry lookup costs more than recording a value. */
    private final Map<String, Timer> attempts = new ConcurrentHashMap<>();

    private final AtomicBoolean hasFailed = new AtomicBoolean();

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
      // Remove any existing gauge with this name, which the registry would otherwise keep.
      registry.find(name(name)).tags(tags).gauges().forEach(registry::remove);
      return Gauge.builder(name(name), runtime, policy -> value.applyAsDouble(policy.settings()))
          .tags(tags)
          .register(registry);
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
