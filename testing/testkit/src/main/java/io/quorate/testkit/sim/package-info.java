/**
 * Building blocks for single-threaded deterministic simulation. {@link
 * io.quorate.testkit.sim.SimWorld} provides a virtual clock, an event queue and seeded random
 * numbers. It records events in a {@link io.quorate.testkit.sim.SimTrace}, whose hash shows whether
 * two runs were identical. {@link io.quorate.testkit.sim.SimTransactionLog} is a transaction log
 * that loses, in a crash, exactly what the contract allows.
 *
 * <p>For terminology, see the package {@code io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.testkit.sim;

import org.jspecify.annotations.NullMarked;
