/**
 * Which calls are made: {@link io.quorate.gateway.internal.guard.AccessControl} asks who the caller
 * is, and whether it has called too often.
 */
@NullMarked
package io.quorate.gateway.internal.guard;

import org.jspecify.annotations.NullMarked;
