package io.quorate.gateway.internal.guard;

import java.util.List;
import java.util.Map;

/**
 * The accepted credentials, apart from client certificates.
 *
 * @param areRequired whether calls must be authenticated; stays true when the last key is removed
 * @param issuers the trusted issuers of tokens, with distinct names
 * @param keys the owners of API keys, by the key's SHA-256 in hexadecimal
 */
public record Callers(boolean areRequired, List<TokenIssuer> issuers, Map<String, Caller> keys) {
  /** No authentication. */
  public static final Callers UNKNOWN = new Callers(false, List.of(), Map.of());

  /** Returns whether bearer tokens are accepted. */
  public boolean acceptsTokens() {
    return !issuers.isEmpty();
  }

  /** Returns whether clients are asked for an API key, as they are if nothing else is accepted. */
  public boolean acceptsKeys() {
    return !keys.isEmpty() || issuers.isEmpty();
  }
}
