package io.quorate.gateway.internal.config;

import io.quorate.core.time.Ticker;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a new gateway can take traffic. It stays ready afterwards, because an outage of etcd
 * would otherwise remove all replicas from their load balancer together. Thread-safe.
 *
 * <p>The gateway is ready once everything that the routes take from the registry has been loaded,
 * from etcd or from the cache. It waits up to 10 s more for missing descriptors. Without a cache, a
 * replica is not ready during an outage of etcd, which stops a rollout.
 */
final class Readiness {
  /** One service that is down must not hold up the others for longer. */
  private static final long DESCRIPTORS_NANOS = Duration.ofSeconds(10).toNanos();

  private final Ticker ticker;
  private volatile @Nullable Long loadedNanos;
  private volatile boolean isReady;

  Readiness(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns whether the gateway is or has been ready. */
  boolean update(boolean hasViews, boolean hasDescriptors) {
    if (hasViews && !isReady) {
      long since = Objects.requireNonNullElseGet(loadedNanos, ticker::nanos);
      loadedNanos = since;
      if (hasDescriptors || ticker.nanos() - since >= DESCRIPTORS_NANOS) {
        isReady = true;
      }
    }
    return isReady;
  }
}
