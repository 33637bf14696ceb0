/**
 * The invariants that are checked in every run. Each {@link
 * io.quorate.raftsim.internal.invariant.Invariant} is one property from the papers; the {@link
 * io.quorate.raftsim.internal.invariant.Judge} passes each event to all of them.
 *
 * <p>Reports use these names for the checks of Raft itself:
 *
 * <ul>
 *   <li>Consensus: {@code election-safety}, {@code log-matching}, {@code leader-completeness},
 *       {@code leader-appends-only}, {@code agreement}, {@code one-vote-per-term}, {@code
 *       one-change-at-a-time}, {@code nothing-falls} and {@code codec}.
 *   <li>Durability and lost disks: {@code committed-is-durable}, {@code durable-before-said},
 *       {@code promises-kept}, {@code start-known-first}, {@code lost-data-does-not-count} and
 *       {@code identity-before-data}.
 *   <li>A full disk, and snapshot transfers: {@code leader-has-room} (within 12 election timeouts),
 *       {@code snapshot-is-followed}, {@code transfer-resumes} and {@code one-transfer-at-a-time}.
 *   <li>Blocked state machines: {@code stable-leader} and {@code answers-writes} (within 30
 *       election timeouts).
 *   <li>Foreign nodes, restores and forced recovery: {@code histories-apart}, {@code
 *       one-restored-group}, {@code no-second-group}, {@code refusals-reported}, {@code
 *       term-advances}, {@code fork-keeps-data} and {@code answers-reads}.
 * </ul>
 *
 * <p>Half of the seeds check the last two groups, on a built-in state machine. Setting {@code
 * faults} disables the last three. The last group simulates operator mistakes: a restore on one,
 * some or all nodes, empty nodes with the initial membership, recovery from a corrupt log, and
 * starts in any order. Reusing a {@code --term} is unsafe, and is not checked.
 *
 * <p>{@code comes-to-rest} allows all members 60 election timeouts to converge on the state of one
 * leader, plus one for every ten log entries that the slowest node lacks.
 *
 * <p>The built-in register workload checks that versions never decrease, and that no command is
 * applied twice or after being rejected. It uses sessions for a quarter of the seeds.
 *
 * <p>For terminology, see the package {@code io.quorate.raft.core}.
 */
@NullMarked
package io.quorate.raftsim.internal.invariant;

import org.jspecify.annotations.NullMarked;
