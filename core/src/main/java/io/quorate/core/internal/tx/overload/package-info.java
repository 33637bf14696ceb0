/**
 * Limits the concurrent calls of a saga step. {@code CountedLimit} is the fixed limit of {@code
 * atMost}. Without one, {@code SlowStart} computes a limit after an overload, {@code Admission}
 * chooses the calls that it admits, and {@code StepQueues} makes the engine's threads wait for
 * them. Under both limits, a {@code WaitingLine} orders the waiting calls.
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.internal.tx.overload;

import org.jspecify.annotations.NullMarked;
