/**
 * Fault rates, which by default are generated from the seed: {@link
 * io.quorate.raftsim.fault.Faults} and {@link io.quorate.raftsim.fault.OperatorFaults}.
 */
@NullMarked
package io.quorate.raftsim.fault;

import org.jspecify.annotations.NullMarked;
