/**
 * Simulated disks, which outlive a node's crashes and track the writes that were reported as
 * durable. {@link io.quorate.raftsim.disk.DiskHabits} configures their delays and fault rates.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim.disk;

import org.jspecify.annotations.NullMarked;
