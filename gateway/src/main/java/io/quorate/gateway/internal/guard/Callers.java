package io.quorate.gateway.internal.guard;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The accepted credentials, apart from client certificates.
 *
 * @param areRequired whether calls must be authenticated; stays true when the last key is removed
 * @param issuers the trusted issuers of tokens, with distinct names
 * @param keys the owners of API keys, by the key's SHA-256 in hexadecimal
 * @param cookie the name of a cookie that may carry the token
 */
public record Callers(
    boolean areRequired,
    List<TokenIssuer> issuers,
    Map<String, Caller> keys,
    Optional<String> cookie,
    ClaimHeaders claims) {
  /** No authentication. */
  public static final Callers UNKNOWN =
      new Callers(false, List.of(), Map.of(), Optional.empty(), ClaimHeaders.NONE);

  /** Returns whether bearer tokens are accepted. */
  public boolean acceptsTokens() {
    return !issuers.isEmpty();
  }

  /** Returns whether clients are asked for an API key, as they are if nothing else is accepted. */
  public boolean acceptsKeys() {
    return !keys.isEmpty() || issuers.isEmpty();
  }
}
