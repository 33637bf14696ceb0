/**
 * Decides which transactions an instance runs. A {@code Tenure} renews the lease of one engine, and
 * supplies it with transactions through the {@code RecoveryLoop} if it holds the whole log, or the
 * {@code ClaimLoop} if it is an equal replica.
 *
 * <p>For terminology, see {@link io.quorate.core.tx} and {@link io.quorate.core.tx.log.jdbc}.
 */
@NullMarked
package io.quorate.core.internal.tx.ownership;

import org.jspecify.annotations.NullMarked;
