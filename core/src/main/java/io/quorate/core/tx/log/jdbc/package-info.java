/**
 * A transaction log in a relational database. Open a {@link
 * io.quorate.core.tx.log.jdbc.JdbcTransactionLog} with a {@link
 * io.quorate.core.tx.log.jdbc.JdbcLogConfig}. A single writer performs group commit: each batch
 * contains all appends that were queued during the previous COMMIT.
 *
 * <p>The implementation is in the packages under {@code io.quorate.core.internal.jdbc}.
 *
 * <h2>Terminology</h2>
 *
 * <ul>
 *   <li>Besides its records, each transaction has one <em>head row</em>, or head for short, which
 *       stores its last sequence number, status, due time, owner (column {@code held}) and fencing
 *       token (column {@code epoch}).
 *   <li>A <em>member</em> is one of the coordinator replicas that share the log.
 *   <li>The <em>inbox</em> is the table through which replicas send requests, such as
 *       cancellations, to a transaction's owner.
 *   <li>The clock's <em>ceiling</em> is the stored upper bound of the log's time, which {@code
 *       LogClock} maintains.
 * </ul>
 *
 * <p>For other terms, see {@link io.quorate.core.tx}.
 */
@NullMarked
package io.quorate.core.tx.log.jdbc;

import org.jspecify.annotations.NullMarked;
