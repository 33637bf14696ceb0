/**
 * Types shared by all distributed transactions: identifiers ({@link io.quorate.core.tx.TxId},
 * {@link io.quorate.core.tx.BranchRef}), the coordinator's fencing token ({@link
 * io.quorate.core.tx.Epoch}), the result of a call to a participant ({@link
 * io.quorate.core.tx.Verdict}) and the result of a whole transaction ({@link
 * io.quorate.core.tx.Outcome}).
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>A <em>branch</em> is one participant's part of a transaction.
 *   <li>An <em>epoch</em> is one coordinator's period of exclusive write access to the transaction
 *       log. Its number increases with each acquisition, and is the fencing token that the
 *       coordinator receives with its lease on the log.
 *   <li>A transaction's <em>head</em> ({@code TxHead}) is its summary in the log, including its
 *       status, last sequence number and due time.
 *   <li>A <em>standing</em> ({@code Standing}) is a snapshot of a transaction's progress: its
 *       direction (commit or rollback), the state of each branch and the outcome so far.
 *   <li>A transaction or a saga step is <em>parked</em> when its retries have stopped and it waits
 *       for an operator's decision.
 *   <li>A transaction is <em>set aside</em> (skipped) if the coordinator cannot load it.
 *   <li>A <em>hazard</em> is the outcome in which a participant's state conflicts with the
 *       coordinator's decision, so the participants may be inconsistent.
 * </ul>
 */
@NullMarked
package io.quorate.core.tx;

import org.jspecify.annotations.NullMarked;
