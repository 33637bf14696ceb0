/**
 * Fault injection. {@link io.quorate.raftsim.fault.Faults} holds the rates, which are drawn from
 * the seed; {@link io.quorate.raftsim.fault.Chaos} injects the faults and ends them.
 */
@NullMarked
package io.quorate.raftsim.fault;

import org.jspecify.annotations.NullMarked;
