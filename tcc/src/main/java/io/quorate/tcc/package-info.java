/**
 * Try, confirm, cancel: reservations with several participants, confirmed all together or not at
 * all.
 *
 * <p>A {@link io.quorate.tcc.Participant} runs a typed {@link io.quorate.tcc.Resource}, or calls
 * another process. A {@link io.quorate.tcc.TccCoordinator} makes {@link
 * io.quorate.tcc.Reservation}s with them on a durable {@link
 * io.quorate.core.tx.log.TransactionLog}, and returns an {@link io.quorate.core.tx.Outcome}.
 *
 * <pre>
 *   Resource ──▶ Participant ──with(input)──▶ Reservation, … ──▶ TccCoordinator ──▶ Outcome
 * </pre>
 *
 * <p>The protocol is {@code io.quorate.core.tx.commitment}.
 *
 * <p>In the implementation, a parameter named {@code held} is the encoded response of the earlier
 * try, or {@code null} if that is not available.
 *
 * <h2>Where each rule is implemented</h2>
 *
 * <p>The coordinator's state machine is in {@code io.quorate.core.internal.tx.commitment}, because
 * two-phase commit shares it.
 *
 * <ul>
 *   <li>Log the branches: {@code Commitment.begin}, or {@code Commitment.handleRequest} for those
 *       that the transaction's code adds.
 *   <li>Call {@code reserve} on each: {@code TransitionBuilder.advanceUndecided}.
 *   <li>Limit the retries, and then cancel: {@code ResponseHandler.onTryResponse}.
 *   <li>Confirm if the code has returned and all are held: {@code
 *       TransitionBuilder.advanceUndecided}, which calls {@code confirm}. A failed try cancels its
 *       scope immediately, so every branch that is still needed is held once no try is outstanding.
 *   <li>Fsync the branches and a decision to confirm: {@code RecordRules.isForced}.
 *   <li>Cancel on a refusal: {@code ResponseHandler.onTryRefused}. The refused branch is cancelled
 *       too if an earlier attempt received no response, because that call may yet arrive.
 *   <li>Cancel on a timeout: {@code TransitionBuilder.advanceUndecided}, which checks the deadline
 *       first.
 *   <li>Cancel on an exception or a cancellation: {@code Commitment.step}. An exception reaches it
 *       through {@code TccCoordinator.requestCancel}.
 *   <li>Log the decision to cancel each branch that may be held: {@code TransitionBuilder.cancel}.
 *       It omits a try that was certainly never sent, unless the participant is guarded or
 *       external.
 *   <li>Send the decision, and report the outcome when every branch is finished: {@code
 *       TransitionBuilder.advance}.
 *   <li>Retry, or wait for an operator: {@code ResponseHandler.onDecisionResponse}.
 *   <li>Recover, by cancelling if no decision is logged and then delivering: {@code
 *       Commitment.resume}.
 *   <li>Run each call of a participant behind the barrier: {@code JdbcBackend.perform}.
 * </ul>
 *
 * <p>The limits on branches, inputs and responses ensure that the decision fits in a single record
 * in every kind of log.
 */
@NullMarked
package io.quorate.tcc;

import org.jspecify.annotations.NullMarked;
