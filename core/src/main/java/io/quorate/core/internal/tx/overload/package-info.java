/**
 * Limits the calls of a saga step that has overloaded its participant. {@code SlowStart} is the
 * pure rule, and {@code StepQueues} makes the engine's threads wait for it.
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.internal.tx.overload;

import org.jspecify.annotations.NullMarked;
