package io.quorate.gateway.internal.guard;

import java.util.Set;

/**
 * An authenticated caller.
 *
 * @param name the value of {@code quorate-caller}, such as {@code token:ann} or {@code key:press}
 * @param scopes the scopes that it has been granted
 */
public record Caller(String name, Set<String> scopes) {}
