/**
 * Two-phase commit across databases: a transaction commits in all of them or in none.
 *
 * <p>Start with {@link io.quorate.twopc.TwoPhaseCoordinator}, which runs transactions on a durable
 * log. A {@link io.quorate.twopc.Participant} represents a database, a {@link
 * io.quorate.twopc.TwoPhaseTransaction} provides the connections of one transaction, and {@link
 * io.quorate.twopc.InDoubt} lists the prepared transactions. The package {@code
 * io.quorate.twopc.jta} adds support for Jakarta Transactions.
 *
 * <p>A branch's <em>evidence</em> is the data, such as a PostgreSQL transaction ID, with which any
 * process can look up its state.
 *
 * <p>For other terms, see {@code io.quorate.core.tx} and {@code io.quorate.core.tx.commitment}.
 */
@NullMarked
package io.quorate.twopc;

import org.jspecify.annotations.NullMarked;
