/**
 * The log's SQL for PostgreSQL, which commits a batch or a claim in one round trip.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.postgres;

import org.jspecify.annotations.NullMarked;
