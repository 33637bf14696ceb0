package io.quorate.gateway.internal.guard;

import java.util.Map;
import java.util.Optional;

/**
 * By what callers are known, apart from certificates.
 *
 * @param areKnown whether calls need a caller: also when the last key has been taken away
 * @param tokens by tokens of an issuer
 * @param keys by a key of their own; here are their names by the SHA-256 of the key, in hexadecimal
 */
public record Callers(boolean areKnown, Optional<TokenIssuer> tokens, Map<String, String> keys) {
  /** They need not. */
  public static final Callers UNKNOWN = new Callers(false, Optional.empty(), Map.of());
}
