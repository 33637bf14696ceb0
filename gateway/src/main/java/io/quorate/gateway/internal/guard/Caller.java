package io.quorate.gateway.internal.guard;

import java.util.Map;
import java.util.Set;

/**
 * An authenticated caller.
 *
 * @param name the value of {@code quorate-caller}, such as {@code token:ann} or {@code key:press}
 * @param scopes the scopes that it has been granted
 * @param claims those of its token
 */
public record Caller(String name, Set<String> scopes, Map<String, Object> claims) {
  /** Creates a caller without a token. */
  public Caller(String name, Set<String> scopes) {
    this(name, scopes, Map.of());
  }
}
