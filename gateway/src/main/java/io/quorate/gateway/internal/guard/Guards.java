package io.quorate.gateway.internal.guard;

import io.quorate.gateway.internal.guard.GuardRules.Limit;
import io.quorate.resilience.RateLimiter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Creates access controls, and owns the state that they share and that survives a reload: token
 * buckets and the cached keys of issuers. Not thread-safe.
 */
public final class Guards {
  private final Map<Limit, RateLimiter> limiters = new HashMap<>();
  private final Map<TokenIssuer, IssuerKeys> keys = new HashMap<>();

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
        rules.limit().map(this::limiter).orElse(null));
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
  }
}
