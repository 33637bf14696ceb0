/**
 * The invariants that are checked in every run. Each {@link
 * io.quorate.raftsim.internal.invariant.Invariant} is one property from the papers; the {@link
 * io.quorate.raftsim.internal.invariant.Judge} passes each event to all of them.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim.internal.invariant;

import org.jspecify.annotations.NullMarked;
