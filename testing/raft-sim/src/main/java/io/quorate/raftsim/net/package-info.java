/**
 * A simulated network that loses, duplicates, delays and reorders messages. {@link
 * io.quorate.raftsim.net.NetworkHabits} configures its delays and fault rates.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core} and {@code
 * io.quorate.raft.transport}.
 */
@NullMarked
package io.quorate.raftsim.net;

import org.jspecify.annotations.NullMarked;
