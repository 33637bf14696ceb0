/**
 * Limits the concurrent calls of a saga step. {@code CountedLimit} is the fixed limit of {@code
 * atMost}. Without one, {@code SlowStart} computes a limit after an overload, {@code Admission}
 * chooses the calls that it admits, and {@code StepQueues} makes the engine's threads wait for
 * them. Under both limits, a {@code WaitingLine} orders the waiting calls.
 *
 * <p>The rules have these reasons:
 *
 * <ul>
 *   <li>Only lost calls start a limit. Pacing by latency throttles a participant that has merely
 *       become slower, and counting timeouts without credit for answers throttles one with a long
 *       tail.
 *   <li>A retry after a timeout joins the back of the queue. By its turn the participant has worked
 *       off the abandoned requests, so attempts can count as usual.
 *   <li>Fresh calls go first, and have 8 places even above the limit. In a single queue, healthy
 *       orders would wait behind another tenant's hanging retries. Never making a fresh call wait
 *       would let a batch that keeps arriving flood the participant.
 *   <li>The limit falls after a run of slow responses, because a limit that only rises can outgrow
 *       the participant's capacity.
 *   <li>A deadline lifts the limit only if the participant keeps up. Always lifting it prolongs an
 *       overload, and never lifting it undoes orders at a participant that is merely slow. Pivots
 *       and calls whose key expires first are exempt, because nothing would cancel their wait in
 *       time.
 *   <li>Early attempts of a compensation skip the limit of repeats while actions get answers, so
 *       that one hanging tenant does not delay the others' refunds. So does every 30th attempt,
 *       which bounds a refund's delay during an hour of retries. The last attempt and calls with an
 *       ageing key skip it because their wait would park the saga.
 *   <li>A repeat waits for at most one timeout, so that sagas at a hanging participant still park.
 *       If other repeats get quick answers, it is then sent, because missed turns would use up
 *       attempts that could have succeeded.
 *   <li>An action's fourth and later attempts share the limit of repeats while its step gets no
 *       verdict. A stalled participant answers only abandoned requests, so it gives no evidence of
 *       its queue, and an hour of retries would keep it down. Counting these timeouts against the
 *       actions' own limit would delay rollbacks by over an hour, or other tenants' first calls by
 *       minutes. Queueing late attempts while verdicts arrive would only delay healthy destinations
 *       further.
 *   <li>A repeat whose key expired while it waited is reported as {@code Ongoing}. That uses no
 *       attempt, and the protocol finds the expiry before it polls, exactly as after a backoff.
 * </ul>
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.internal.tx.overload;

import org.jspecify.annotations.NullMarked;
