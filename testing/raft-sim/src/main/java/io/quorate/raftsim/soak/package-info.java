/**
 * Soak tests: a Raft group of real processes on real disks, under load, with injected faults.
 * {@code quorate soak raft} is the command line tool.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim.soak;

import org.jspecify.annotations.NullMarked;
