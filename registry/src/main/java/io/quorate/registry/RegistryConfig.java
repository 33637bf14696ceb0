package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import io.quorate.core.internal.Require;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link Registry}. Immutable; start from {@link #defaults}.
 *
 * @param namespace the prefix of all its keys: letters, digits and {@code . _ - /}; {@code quorate}
 *     by default
 * @param ttl the lease's time to live, for which the instances of a killed process stay visible;
 *     whole seconds, 2 s to 1 h, 10 s by default. The lease is renewed three times per TTL
 * @param timeout the timeout of a request to etcd; 3 s by default
 * @param watchTimeout how long the watch stream may be unresponsive before views become stale and
 *     the next member is tried; 3 s by default
 * @param reregisterJitter the maximum random delay before a process registers again after an outage
 *     that outlasted its lease; 10 s by default
 * @param selfPreservation how long instances stay in a view when more than half of a service's
 *     instances disappear together; 2 min by default
 * @param checkEvery how often views are compared with etcd; 5 min by default
 * @param directory a disk cache of viewed instances and configurations, for a start while etcd is
 *     unavailable; none by default
 * @param zone the availability zone of this process, whose instances its gRPC channels prefer; none
 *     by default
 * @param telemetry receives metrics and spans; none by default
 */
public record RegistryConfig(
    String namespace,
    Duration ttl,
    Duration timeout,
    Duration watchTimeout,
    Duration reregisterJitter,
    Duration selfPreservation,
    Duration checkEvery,
    @Nullable Path directory,
    @Nullable String zone,
    @Nullable OpenTelemetry telemetry) {
  private static final Duration TTL_MIN = Duration.ofSeconds(2);
  private static final Duration TTL_MAX = Duration.ofHours(1);

  public RegistryConfig {
    if (!requireNonNull(namespace, "namespace").matches("[A-Za-z0-9._/-]{1,200}")
        || namespace.endsWith("/")) {
      throw new IllegalArgumentException(
          "namespace: '%s' (expected: letters, digits and . _ - /, no / at the end)"
              .formatted(namespace));
    }
    if (ttl.compareTo(TTL_MIN) < 0 || ttl.compareTo(TTL_MAX) > 0 || !isWhole(ttl)) {
      throw new IllegalArgumentException(
          "ttl: %s (expected: %s..%s, in whole seconds)".formatted(ttl, TTL_MIN, TTL_MAX));
    }
    Require.positive("timeout", timeout);
    Require.positive("watchTimeout", watchTimeout);
    Require.positive("checkEvery", checkEvery);
    Require.notNegative("reregisterJitter", reregisterJitter);
    Require.notNegative("selfPreservation", selfPreservation);
  }

  private static boolean isWhole(Duration time) {
    return time.equals(Duration.ofSeconds(time.toSeconds()));
  }

  /** Returns the default configuration. */
  public static RegistryConfig defaults() {
    return new RegistryConfig(
        "quorate",
        Duration.ofSeconds(10),
        Duration.ofSeconds(3),
        Duration.ofSeconds(3),
        Duration.ofSeconds(10),
        Duration.ofMinutes(2),
        Duration.ofMinutes(5),
        null,
        null,
        null);
  }

  /** Returns a copy with this key prefix. */
  public RegistryConfig namespace(String other) {
    return with(copy -> copy.namespace = other);
  }

  /** Returns a copy with this time to live of the lease: 2 s to 1 h, in whole seconds. */
  public RegistryConfig ttl(Duration other) {
    return with(copy -> copy.ttl = other);
  }

  /** Returns a copy with this timeout for requests to etcd. */
  public RegistryConfig timeout(Duration other) {
    return with(copy -> copy.timeout = other);
  }

  /** Returns a copy that tolerates an unresponsive watch stream for this long. */
  public RegistryConfig watchTimeout(Duration other) {
    return with(copy -> copy.watchTimeout = other);
  }

  /** Returns a copy with this maximum random delay before registering again after an outage. */
  public RegistryConfig reregisterJitter(Duration other) {
    return with(copy -> copy.reregisterJitter = other);
  }

  /**
   * Returns a copy that holds instances for this long when most of them disappear together; zero
   * turns that off.
   */
  public RegistryConfig selfPreservation(Duration other) {
    return with(copy -> copy.selfPreservation = other);
  }

  /** Returns a copy that compares its views with etcd at this interval. */
  public RegistryConfig checkEvery(Duration other) {
    return with(copy -> copy.checkEvery = other);
  }

  /** Returns a copy that caches instances and configurations in this directory. */
  public RegistryConfig directory(Path other) {
    return with(copy -> copy.directory = other);
  }

  /** Returns a copy whose gRPC channels prefer the instances in this availability zone. */
  public RegistryConfig zone(String other) {
    return with(copy -> copy.zone = other);
  }

  /** Returns a copy that reports metrics and spans to OpenTelemetry. */
  public RegistryConfig telemetry(OpenTelemetry other) {
    return with(copy -> copy.telemetry = other);
  }

  private RegistryConfig with(Consumer<Builder> change) {
    Builder copy = new Builder(this);
    change.accept(copy);
    return copy.build();
  }

  private static final class Builder {
    String namespace;
    Duration ttl;
    Duration timeout;
    Duration watchTimeout;
    Duration reregisterJitter;
    Duration selfPreservation;
    Duration checkEvery;
    @Nullable Path directory;
    @Nullable String zone;
    @Nullable OpenTelemetry telemetry;

    Builder(RegistryConfig from) {
      namespace = from.namespace;
      ttl = from.ttl;
      timeout = from.timeout;
      watchTimeout = from.watchTimeout;
      reregisterJitter = from.reregisterJitter;
      selfPreservation = from.selfPreservation;
      checkEvery = from.checkEvery;
      directory = from.directory;
      zone = from.zone;
      telemetry = from.telemetry;
    }

    RegistryConfig build() {
      return new RegistryConfig(
          namespace,
          ttl,
          timeout,
          watchTimeout,
          reregisterJitter,
          selfPreservation,
          checkEvery,
          directory,
          zone,
          telemetry);
    }
  }
}
