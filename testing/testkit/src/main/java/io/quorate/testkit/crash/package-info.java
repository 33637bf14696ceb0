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
 *        └── next ─────┘                                 CrashReport ◀── all hold ──┤
 *                                                 CrashViolation ◀── one does not ──┘
 * </pre>
 *
 * <h2>Source map</h2>
 *
 * <p>To read the implementation, start with {@code Explorer}, which searches the runs, and {@code
 * Run}, which executes one.
 *
 * <ul>
 *   <li>Settings and reports: {@code Settings}, {@code Fault}, {@code Statistics}, {@code
 *       CrashTrace}, and {@code CrashPointTests} for JUnit.
 *   <li>Search: {@code Choices}, {@code DepthFirst}, {@code RandomWalk}, {@code Script} and {@code
 *       Budget}.
 *   <li>Simulated coordinators: {@code SimProcess}, {@code SimPort}, {@code SimMailbox} and {@code
 *       ObservedProtocol}.
 *   <li>The log: {@code FaultInjectingLog}, and {@code LogHandle} with its implementations.
 *   <li>Network and participants: {@code Network}, {@code Messages}, {@code ParticipantRule} and
 *       {@code OneRowBarrier}.
 *   <li>Checks: {@code Monitor} passes events to each {@code Invariant}, such as {@code Atomicity},
 *       {@code SagaOrder} or {@code Fencing}. {@code TxFacts} and {@code BranchFacts} record what
 *       really happened.
 * </ul>
 *
 * <h2>Limits of the search</h2>
 *
 * <p>The search treats a call's delivery, effect and reply as one event. It delivers a late call
 * only before another call to the same branch, or at the end. After a run's last fault, it answers
 * concurrent calls in order. After a crash, the next coordinator starts after 1 ms, or after the
 * last timer is due.
 *
 * <p>The protocol, appends, cancellation, eviction, recovery and fencing are production code, with
 * logging disabled. Invariants compare the protocol's claims with the participants' effects and the
 * log. That no {@code Hazard} occurs is checked only with stubs. A participant learns of a new
 * epoch from the first call that carries it.
 *
 * <p>Nondeterminism is detected only if it changes the available choices, or the result when a
 * violation is replayed. The {@code ends} of a report omit runs with a {@code PAUSE}, which stop
 * early because they would continue like a crash.
 *
 * <p>A replay string is {@code v1:} followed by comma-separated {@code POINT=CHOICE} pairs: a
 * choice's index from 0, and the fault code or alternative taken there. Unlisted choices take 0,
 * where nothing goes wrong.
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
