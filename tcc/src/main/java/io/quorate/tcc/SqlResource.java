package io.quorate.tcc;

import io.quorate.core.tx.barrier.SqlChanges;

/**
 * A variant of {@link Resource} that consists only of SQL statements. Each method returns its
 * statements and the participant executes them, in a single round trip on PostgreSQL.
 *
 * <p>The statements take effect at most once, and those of {@code confirm} and {@code cancel} only
 * after a reservation. The methods themselves may be called repeatedly and concurrently, and must
 * have no side effects. They cannot use {@link TccCall#connection()}.
 *
 * <p>On PostgreSQL, the barrier row, the statements and {@code COMMIT} are sent in a single
 * message, so no row stays locked while a response crosses the network. If the server rejects the
 * batch, it is rolled back and repeated one statement at a time to find the reason. A refusal
 * therefore takes four round trips. On other databases, the statements run one by one.
 *
 * @param <I> the input type of a reservation
 * @param <R> the response type of a reservation
 */
public interface SqlResource<I, R> {

  /**
   * Computes the response to a reservation. It is called before any statement runs, so the response
   * can be a key ({@link TccCall#key()}) or a price, but not a value read from the database.
   *
   * @return the response, at most {@value Participant#ANSWER_BYTES_MAX} bytes when encoded
   */
  R answer(TccCall<R> call, I input);

  /**
   * Returns the statements that reserve resources, so that {@code confirm} cannot fail for a
   * business reason and {@code cancel} can release them completely. Use {@link SqlChanges#orRefuse}
   * to refuse the reservation if a statement changes no row.
   */
  SqlChanges reserve(TccCall<R> call, I input);

  /** Returns the statements that make the reservation final. */
  SqlChanges confirm(TccCall<R> call, I input);

  /** Returns the statements that release the reservation. */
  SqlChanges cancel(TccCall<R> call, I input);
}
