package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.barrier.SqlWork;

/**
 * Marks work that has its database transaction to itself, and whose caller stores a refusal in
 * another one. The barrier sets no savepoints for it, and rolls everything back if it fails.
 *
 * <p>The mark is the type of the work's lambda, which the public {@code Barrier.decide} inspects.
 * The starter marks the work of a {@code @Branch} method this way, except inside
 * dynamic-datasource's {@code @DSTransactional}.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface SoleWork<T> extends SqlWork<T> {}
