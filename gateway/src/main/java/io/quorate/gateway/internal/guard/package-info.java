/**
 * Authentication, scopes and rate limits. {@link io.quorate.gateway.internal.guard.Guards} creates
 * an {@link io.quorate.gateway.internal.guard.AccessControl} for each route and rule.
 */
@NullMarked
package io.quorate.gateway.internal.guard;

import org.jspecify.annotations.NullMarked;
