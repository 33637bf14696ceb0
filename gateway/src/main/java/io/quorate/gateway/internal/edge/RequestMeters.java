package io.quorate.gateway.internal.edge;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** How many requests there are, and how long they take. */
public final class RequestMeters {
  private static final Duration[] BUCKETS =
      Stream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
          .map(Duration::ofMillis)
          .toArray(Duration[]::new);

  private record Kind(String method, String status, String grpcStatus) {
    // Written out: the generated ones are method handles, which are slow until they are compiled.
    @Override
    public int hashCode() {
      return 31 * (31 * method.hashCode() + status.hashCode()) + grpcStatus.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Kind kind
          && method.equals(kind.method)
          && status.equals(kind.status)
          && grpcStatus.equals(kind.grpcStatus);
    }
  }

  private final MeterRegistry registry;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Map<Kind, Timer> timers = new ConcurrentHashMap<>();

  /** Counts for a registry; once for each. */
  public RequestMeters(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder("quorate.gateway.requests.in_flight", inFlight, AtomicInteger::get)
        .register(registry);
  }

  void begun() {
    inFlight.incrementAndGet();
  }

  /**
   * A request has ended.
   *
   * @param method that was called; empty if none was
   */
  void ended(String method, String status, String grpcStatus, long nanos) {
    inFlight.decrementAndGet();
    timers
        .computeIfAbsent(new Kind(method, status, grpcStatus), this::timer)
        .record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Kind kind) {
    return Timer.builder("quorate.gateway.request.duration")
        .tags(
            Tags.of(
                "rpc.method", kind.method(),
                "http.response.status_code", kind.status(),
                "rpc.grpc.status_code", kind.grpcStatus()))
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }
}
