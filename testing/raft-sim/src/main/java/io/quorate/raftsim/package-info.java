/**
 * Deterministic simulation of Raft groups. {@link io.quorate.raftsim.RaftSimulation} runs your
 * state machine with a {@link io.quorate.raftsim.Workload} and injected faults, in virtual time; a
 * seed reproduces the run. {@code quorate sim raft} is the command line tool for many seeds.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim;

import org.jspecify.annotations.NullMarked;
