/**
 * The appends of one group commit, and the {@code BatchPlan} that accepts or rejects each without
 * I/O.
 *
 * <p>For terminology, see {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.jdbc.batch;

import org.jspecify.annotations.NullMarked;
