package io.quorate.registry;

import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a registry. Immutable.
 *
 * @param namespace what all its keys begin with: letters, digits and {@code . _ - /}; {@code
 *     quorate} by default
 * @param ttl how long the instances of a process that was killed stay visible; whole seconds, 2 s
 *     to 1 h, 10 s by default. The lease is renewed three times as often
 * @param timeout of a call to etcd; 3 s by default
 * @param silence after how long without a sign of life another member is tried; 3 s by default
 * @param spread within which time, at random, the processes register again after an outage that was
 *     longer than their leases; 10 s by default
 * @param hold how long instances are shown that vanished together with more than half of a service;
 *     2 min by default
 * @param checkEvery how often the copies of keys are compared with etcd; 5 min by default
 * @param directory caches the instances of viewed services and the entries of followed
 *     configurations, for a start while etcd is unavailable; none by default
 * @param zone where this process runs: its gRPC channels prefer instances there; none by default
 * @param telemetry gets metrics and spans; none by default
 */
public record RegistryConfig(
    String namespace,
    Duration ttl,
    Duration timeout,
    Duration silence,
    Duration spread,
    Duration hold,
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
    requirePositive("timeout", timeout);
    requirePositive("silence", silence);
    requirePositive("checkEvery", checkEvery);
    requireNotNegative("spread", spread);
    requireNotNegative("hold", hold);
  }

  private static boolean isWhole(Duration time) {
    return time.equals(Duration.ofSeconds(time.toSeconds()));
  }

  private static void requirePositive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException("%s: %s (expected: > 0)".formatted(name, value));
    }
  }

  private static void requireNotNegative(String name, Duration value) {
    if (value.isNegative()) {
      throw new IllegalArgumentException("%s: %s (expected: >= 0)".formatted(name, value));
    }
  }

  /** The defaults. */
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

  /** The same with another namespace. */
  public RegistryConfig namespace(String other) {
    return with(copy -> copy.namespace = other);
  }

  /** The same with another time to live. */
  public RegistryConfig ttl(Duration other) {
    return with(copy -> copy.ttl = other);
  }

  /** The same with another limit of calls. */
  public RegistryConfig timeout(Duration other) {
    return with(copy -> copy.timeout = other);
  }

  /** The same with another time without a sign of life. */
  public RegistryConfig silence(Duration other) {
    return with(copy -> copy.silence = other);
  }

  /** The same with another time for registering again. */
  public RegistryConfig spread(Duration other) {
    return with(copy -> copy.spread = other);
  }

  /** The same with another time for instances that have vanished together. */
  public RegistryConfig hold(Duration other) {
    return with(copy -> copy.hold = other);
  }

  /** The same with another time between two comparisons. */
  public RegistryConfig checkEvery(Duration other) {
    return with(copy -> copy.checkEvery = other);
  }

  /** The same with a directory for files. */
  public RegistryConfig directory(Path other) {
    return with(copy -> copy.directory = other);
  }

  /** The same in a zone. */
  public RegistryConfig zone(String other) {
    return with(copy -> copy.zone = other);
  }

  /** The same with metrics and spans. */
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
    Duration silence;
    Duration spread;
    Duration hold;
    Duration checkEvery;
    @Nullable Path directory;
    @Nullable String zone;
    @Nullable OpenTelemetry telemetry;

    Builder(RegistryConfig from) {
      namespace = from.namespace;
      ttl = from.ttl;
      timeout = from.timeout;
      silence = from.silence;
      spread = from.spread;
      hold = from.hold;
      checkEvery = from.checkEvery;
      directory = from.directory;
      zone = from.zone;
      telemetry = from.telemetry;
    }

    RegistryConfig build() {
      return new RegistryConfig(
          namespace, ttl, timeout, silence, spread, hold, checkEvery, directory, zone, telemetry);
    }
  }
}
