package io.quorate.gateway.internal.guard;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The guards in force. After a change, services whose rules are the same keep theirs, with what it
 * has counted. One thread at a time.
 */
public final class Guards {
  private final Map<GuardRules, AccessControl> guards = new HashMap<>();

  /** Shared by services, with the keys that have been read. */
  private final Map<TokenIssuer, TokenVerifier> verifiers = new HashMap<>();

  /**
   * The guard for these rules.
   *
   * @throws IllegalArgumentException if the keys of an issuer are in a file that cannot be used
   */
  public AccessControl of(GuardRules rules) {
    TokenVerifier tokens =
        rules
            .callers()
            .tokens()
            .map(issuer -> verifiers.computeIfAbsent(issuer, TokenVerifier::new))
            .orElse(null);
    return guards.computeIfAbsent(rules, missing -> new AccessControl(missing, tokens));
  }

  /** Forgets all others. */
  public void keep(Set<GuardRules> used) {
    guards.keySet().retainAll(used);
    verifiers
        .keySet()
        .retainAll(
            used.stream()
                .flatMap(rules -> rules.callers().tokens().stream())
                .collect(Collectors.toSet()));
  }
}
