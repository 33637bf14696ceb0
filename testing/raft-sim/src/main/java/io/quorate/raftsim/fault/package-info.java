/**
 * Fault injection. {@link io.quorate.raftsim.fault.Faults} and {@link
 * io.quorate.raftsim.fault.OperatorFaults} hold the fault rates, which by default are generated
 * from the seed.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim.fault;

import org.jspecify.annotations.NullMarked;
