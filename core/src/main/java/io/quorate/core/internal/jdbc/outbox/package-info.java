/**
 * Starts and signals, which bypass group commit so that they can join an application's local
 * transaction.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.outbox;

import org.jspecify.annotations.NullMarked;
