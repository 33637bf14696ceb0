package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.barrier.SqlWork;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Work that can be compared with other work, such as a method with its arguments. The barrier can
 * therefore tell its retry from a second call; see {@link BarrierCalls}.
 *
 * @param name compared by {@link java.util.Objects#deepEquals}
 * @param <T> the type of the result
 */
public record NamedWork<T>(Object name, SqlWork<T> work) implements SqlWork<T> {
  @Override
  public T on(Connection connection) throws SQLException {
    return work.on(connection);
  }
}
