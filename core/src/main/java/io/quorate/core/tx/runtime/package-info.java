/**
 * The coordinator runtime, which executes transaction protocols on a log. A {@link
 * io.quorate.core.tx.runtime.TransactionRuntime} holds the log's epoch, drives each transaction one
 * input at a time, delays every effect until its records are durable, and recovers unfinished
 * transactions. Its {@link io.quorate.core.tx.runtime.Operator} lets operators inspect and resolve
 * transactions.
 *
 * <p>The saga, TCC and two-phase commit coordinators share these types and their implementation,
 * which starts at {@code io.quorate.core.internal.tx.host}.
 */
@NullMarked
package io.quorate.core.tx.runtime;

import org.jspecify.annotations.NullMarked;
