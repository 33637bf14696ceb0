/**
 * The log's SQL for PostgreSQL, which commits a batch or a claim in one round trip. The barrier
 * and two-phase commit share {@code StandbyWait}, which detects a commit that the standby may lack.
 * {@code ServerSession} cancels the statement of an interrupted barrier call.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.postgres;

import org.jspecify.annotations.NullMarked;
