/**
 * Runs single transactions: transition, append, call. A {@code StartHandler} or the {@code Loader}
 * puts a {@code LiveTransaction} into the {@code TransactionEntry} of its ID. The transaction
 * appends through the {@code LogWriter}, and reaches threads, timers and participants only through
 * the {@code RuntimePort}, which simulators replace. Its {@code LiveCalls} return their verdicts in
 * a {@code ReplyBatch}, and its {@code LiveLocks} wake the {@code LockWaiters} when it ends.
 *
 * <p>For terminology, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.internal.tx.engine;

import org.jspecify.annotations.NullMarked;
