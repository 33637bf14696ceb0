package io.quorate.core.tx.barrier;

import io.quorate.core.tx.Refusal;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The database work that a participant performs for one phase of one branch. It takes effect at
 * most once, but may run again after a rollback.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface SqlWork<T> {

  /**
   * Performs the work and returns its result.
   *
   * @param connection the connection that also writes the barrier's row; do not commit or roll it
   *     back, even through a stored procedure or a statement that commits implicitly
   * @throws Refusal to refuse the call; the work is rolled back
   * @throws SQLException if a statement fails; let it propagate
   */
  T on(Connection connection) throws SQLException;
}
