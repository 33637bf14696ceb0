/**
 * Crash-point testing of transaction protocols. {@link io.quorate.testkit.crash.CrashPoints} runs a
 * protocol many times in the production runtime on a simulated log, injects faults at every append
 * and every message, and checks each run against the {@link io.quorate.testkit.crash.Invariants}. A
 * failure is reported as a {@link io.quorate.testkit.crash.CrashViolation} with a trace and a
 * replay string.
 *
 * <pre>
 *   CrashPoints ──▶ choices ──▶ one run: coordinators, network, participants ──▶ invariants
 *        ▲             │                                                            │
 *        └── next ─────┘            CrashReport  ◀── all hold ── ┴ ── one does not ─┴▶ CrashViolation
 * </pre>
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>choice point</em> is a place in a simulated run where the simulator selects among
 *       alternatives, such as injecting a fault or not.
 *   <li>A branch (one step at a participant) is <em>in effect</em> if its action has taken effect
 *       and has not been undone.
 * </ul>
 *
 * <p>For other terms, see the package {@code io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.testkit.crash;

import org.jspecify.annotations.NullMarked;
