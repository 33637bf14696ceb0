/**
 * A deterministic simulator for the three coordinators. Its checks compare the log and every
 * reported outcome with what the participants did.
 *
 * <p>It runs two to four replicas over an in-memory log, or in a quarter of the seeds coordinators
 * with {@code open}. Each seed starts 12 sagas with lists, requests, waits, a choice and a deadline
 * during 40 s of faults. Processes crash, pause for up to three leases, or fall behind the clock.
 * Messages are lost, late or duplicated, and single reads fail while the log works. Three versions
 * are deployed and rolled back, and a database failover loses up to 3 s of commits. Clients repeat
 * their starts with the same or another input, also across deployments and while a statement is
 * stalled.
 *
 * <p>Participants use the production barrier on H2, with a retention of 6 to 30 s and cleanups
 * between any two calls. Calls time out, half of the seeds require receipts, ended sagas are
 * purged, and an operator retries, repairs and abandons sagas. Half of the seeds also have {@code
 * Variations}.
 *
 * <p>TCC runs planned, inline, asynchronous and interactive transactions, repeated with other
 * timeouts and inputs, as well as nested scopes, leases with their sweeper, and a confirm that
 * always throws. Two-phase commit runs one-phase, sequential, parallel, early and last-resource
 * commits on three modelled PostgreSQL servers, which crash and lose or delay statements.
 *
 * <p>A failover affects only the sagas that lose records or stored signals in it. All other sagas,
 * including those that start later, keep every guarantee of {@code Invariant}.
 *
 * <p>The command prints how often each event occurred, such as {@code merged-append} and {@code
 * woken-waiter}, which shows what a run has reached. It does not simulate the log's SQL and clock,
 * connection pools, interrupts, {@code join}, search, XA or row conflicts.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code Simulation}, which runs one seed: a {@code Cluster} of production
 * coordinators serves the clients of a {@code Workload}, while the {@code Nemesis} injects faults.
 *
 * <ul>
 *   <li>Commands, parameters and output: {@code SimulateTransactions}, {@code Scenario}, {@code
 *       Variations}, {@code Occurrence} and {@code TraceLogger}.
 *   <li>Simulated processes: {@code EventLoop}, {@code Replica}, {@code SimProcess} and {@code
 *       SimPort}.
 *   <li>Sagas: {@code SagaWorkload}, {@code Release}, {@code Client}, {@code SagaOperator}, {@code
 *       Participants} and {@code SimBarrier}.
 *   <li>Races and faulty applications: {@code CancelRace}, {@code RepeatedStarts}, {@code
 *       CarelessCode} and {@code WrongRefusals}.
 *   <li>TCC: {@code TccWorkload}, {@code TccClient} and {@code Booking}.
 *   <li>Two-phase commit: {@code TwoPhaseWorkload}, {@code SimPool} and {@code SimPostgres}.
 *   <li>Checks: {@code Invariant} lists the guarantees. See the "Checker" classes, {@code
 *       CommitHistory}, {@code Waits}, {@code Retention} and {@code HeapSearch}.
 * </ul>
 */
@NullMarked
package io.quorate.sagasim;

import org.jspecify.annotations.NullMarked;
