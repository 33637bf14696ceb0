/**
 * Runs single transactions: transition, append, call.
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@code LiveTransaction}, which applies each input, and then {@code Engine}, which
 * creates the other parts.
 *
 * <ul>
 *   <li>Starting and loading: a {@code StartHandler} or the {@code Loader} puts a transaction into
 *       the {@code TransactionEntry} of its ID in the {@code EntryTable}. {@code Quarantine}
 *       retries failed loads.
 *   <li>Running: a transaction appends through the {@code LogWriter}, and has a {@code LiveTimer}.
 *       Its {@code LiveLocks} wake the {@code LockWaiters} when it ends.
 *   <li>Participant calls: {@code LiveCalls} return their verdicts in a {@code ReplyBatch}. {@code
 *       CallRunner} runs each call, and {@code CallWait} waits for its concurrency limit.
 *   <li>Callers: {@code RequestDispatcher} delivers requests, {@code Views} serves queries, and
 *       {@code OutcomeWaiters} and the other "Outcome" classes wait for results.
 *   <li>Events and logging: {@code TransactionEvents}, {@code Observers}, {@code FailureLog} and
 *       {@code Loggers}.
 *   <li>Environment: {@code Ownership}, {@code Lifecycle} and the {@code RuntimePort}, the only way
 *       to threads, timers and participants. Simulators replace its implementation, {@code
 *       ThreadedPort}.
 * </ul>
 */
@NullMarked
package io.quorate.core.internal.tx.engine;

import org.jspecify.annotations.NullMarked;
