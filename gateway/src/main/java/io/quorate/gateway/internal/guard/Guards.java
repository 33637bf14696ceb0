package io.quorate.gateway.internal.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.quorate.gateway.internal.guard.GuardRules.Limit;
import io.quorate.resilience.RateLimitDecision;
import io.quorate.resilience.RateLimiter;
import io.quorate.resilience.SharedRateLimiter;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Creates access controls, and owns the state that they share and that survives a reload: token
 * buckets and the cached keys of issuers. Not thread-safe.
 *
 * <p>Buckets survive a reload if the route or rule that declares the limit keeps its name and rate.
 * Each limit takes about 150 bytes per active caller, or 400 with Redis. Callers whose buckets are
 * full again are dropped as new ones arrive.
 */
public final class Guards {
  private record SharedLimit(Limit limit, RedisAccess redis) {}

  private final Map<Limit, RateLimiter> limiters = new HashMap<>();
  private final Map<SharedLimit, Function<String, RateLimitDecision>> shared = new HashMap<>();
  private final Map<RedisAccess, RedisConnections> connections = new HashMap<>();
  private final Map<TokenIssuer, IssuerKeys> keys = new HashMap<>();

  private final LongAdder fallbacks = new LongAdder();
  private Optional<RedisAccess> redis = Optional.empty();

  /** Sets the Redis for the access controls that are created from now on. */
  public void shareLimitsIn(Optional<RedisAccess> store) {
    redis = store;
  }

  /**
   * Returns an access control that enforces these rules.
   *
   * @throws IllegalArgumentException if an issuer's key file or URL is invalid
   */
  public AccessControl of(GuardRules rules) {
    Map<TokenIssuer, IssuerKeys> issuers = new HashMap<>();
    for (TokenIssuer issuer : rules.callers().issuers()) {
      issuers.put(issuer, keys.computeIfAbsent(issuer, IssuerKeys::of));
    }
    return new AccessControl(
        rules,
        issuers.isEmpty() ? null : new TokenVerifier(issuers),
        rules.limit().map(this::limiter).orElse(null),
        rules
            .limit()
            .flatMap(limit ->
                redis.map(
                    each -> shared.computeIfAbsent(new SharedLimit(limit, each), this::share)))
            .orElse(null));
  }

  /**
   * The name includes the rate, so that a changed limit starts with full buckets, as a local one
   * does.
   */
  private Function<String, RateLimitDecision> share(SharedLimit key) {
    Rate rate = key.limit.rate();
    String name =
        key.redis.prefix()
            + ":"
            + URLEncoder.encode(key.limit.owner(), UTF_8)
            + ":"
            + rate.calls()
            + "/"
            + rate.period().toSeconds();
    SharedRateLimiter limiter =
        SharedRateLimiter.of(
                name,
                rate.calls(),
                rate.period(),
                rate.calls(),
                connections.computeIfAbsent(key.redis, RedisConnections::new),
                limiter(key.limit))
            .withoutMarker();
    return caller -> limiter.decide(caller, 1, fallbacks::increment);
  }

  /** Returns how many requests under shared limits were decided without Redis. Thread-safe. */
  public long fallbacks() {
    return fallbacks.sum();
  }

  private RateLimiter limiter(Limit limit) {
    Rate rate = limit.rate();
    return limiters.computeIfAbsent(
        limit, missing -> RateLimiter.of(rate.calls(), rate.period(), rate.calls()));
  }

  /** Discards the state that none of these rules uses. */
  public void keep(Set<GuardRules> used) {
    Set<Limit> limits = new HashSet<>();
    Set<TokenIssuer> issuers = new HashSet<>();
    for (GuardRules rules : used) {
      rules.limit().ifPresent(limits::add);
      issuers.addAll(rules.callers().issuers());
    }
    limiters.keySet().retainAll(limits);
    keys.keySet().retainAll(issuers);
    shared
        .keySet()
        .removeIf(key -> !limits.contains(key.limit) || !redis.equals(Optional.of(key.redis)));
    for (RedisAccess each : List.copyOf(connections.keySet())) {
      if (!redis.equals(Optional.of(each))) {
        requireNonNull(connections.remove(each)).close();
      }
    }
  }

  /** Closes the connections to Redis. */
  public void close() {
    shareLimitsIn(Optional.empty());
    keep(Set.of());
  }
}
