/**
 * Two-phase commit across databases: a transaction commits in all of them or in none.
 *
 * <p>The package {@code io.quorate.twopc.jta} adds support for Jakarta Transactions.
 *
 * <p>A branch's <em>evidence</em> is the data, such as a PostgreSQL transaction ID, with which any
 * process can look up its state.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@link io.quorate.twopc.TwoPhaseCoordinator}, which runs transactions on a durable
 * log, and {@link io.quorate.twopc.TwoPhaseTransaction}, which provides the connections of one
 * transaction.
 *
 * <ul>
 *   <li>Commit and rollback: {@code TransactionCompletion}, {@code PreCommitChecks}, {@code
 *       CommitStrategies}, {@code LastResourceCommit} and {@code OutcomeHandler}.
 *   <li>Databases and their branches: {@link io.quorate.twopc.Participant}, {@code
 *       ResourceManager}, {@code Branch}, {@code Branches} and {@code BranchId}.
 *   <li>PostgreSQL: {@code PostgresStore}, {@code PostgresBranch}, {@code XactId} and {@code
 *       ServerIdentity}.
 *   <li>XA: {@code XaStore}, the other "Xa" classes, {@code MySqlBranch} and {@code
 *       ApplicationResource}.
 *   <li>Guarding the application's connections: {@code EnlistedConnection}, {@code JdbcView},
 *       {@code TransactionGuard}, {@code SessionState} and the "Sql" classes.
 *   <li>Recovery: {@link io.quorate.twopc.InDoubt} lists the prepared transactions, and {@code
 *       InDoubtRecovery} resolves them. See also {@code EnlistedRecovery}, {@code
 *       RecoveryConnections} and {@code InDoubtTool}.
 * </ul>
 *
 * <h2>Where each rule is implemented</h2>
 *
 * <p>The state machine is in {@code io.quorate.core.internal.tx.commitment}, because TCC shares it.
 *
 * <ul>
 *   <li>Commit directly if at most one database was written: {@code CommitStrategies.commitActive}.
 *   <li>Ask every written database to prepare: {@code CommitStrategies.commitTwoPhase} starts the
 *       state machine, whose {@code TransitionBuilder.advanceUndecided} sends the prepares. If the
 *       branches are prepared one at a time, {@code CommitStrategies.commitSequentially} collects
 *       the votes instead, and the state machine starts with the decision.
 *   <li>If all vote yes, log the decision to commit: {@code TransitionBuilder.advanceUndecided},
 *       which calls {@code confirm}. A branch that changed nothing votes read-only, which counts as
 *       yes.
 *   <li>Fsync that decision: {@code RecordRules.isForced} requests it, and {@code LogWriter.write}
 *       waits for it before any branch is called. If the log's response is lost, the outcome is
 *       {@code Pending} until the log has been read back.
 *   <li>Commit each branch: {@code TransitionBuilder.advance}. {@code PostgresBranch} and {@code
 *       XaBranch} call the databases.
 *   <li>Retry until its result is known: {@code ResponseHandler.onDecisionResponse}.
 *   <li>Otherwise roll back every branch: {@code TransitionBuilder.cancel}, reached from {@code
 *       ResponseHandler.onTryRefused} for a no vote, and from {@code ResponseHandler.onTryResponse}
 *       for a missing one.
 *   <li>Scan each prepared branch of this log: {@code InDoubtRecovery.sweep} lists them all, and
 *       {@code InDoubtRecovery.fate} leaves out those of other logs.
 *   <li>Skip, commit or roll back each: {@code InDoubtRecovery.fate} decides, and {@code
 *       InDoubtRecovery.resolve} commits or rolls back. The scan skips transactions that are
 *       unfinished in the log, which {@code Commitment.resume} continues after a crash. A {@code
 *       Done} transaction can still have a prepared branch, for example in a resource that was
 *       registered only afterwards.
 * </ul>
 *
 * <p>For other terms, see {@code io.quorate.core.tx} and {@code io.quorate.core.tx.commitment}.
 */
@NullMarked
package io.quorate.twopc;

import org.jspecify.annotations.NullMarked;
