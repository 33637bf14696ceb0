package io.quorate.testkit.barrier;

import io.quorate.core.internal.tx.call.VerdictException;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/** The ways in which an application can pass its work to the barrier. */
enum Entrance {
  CALLBACK,
  /** One round trip on PostgreSQL. */
  STATEMENTS,
  FRAMEWORK,
  RUN;

  /** Makes one call, and returns the verdict that a step would get from it. */
  Verdict call(Barrier barrier, DataSource source, BranchRef ref, SqlChanges work) {
    return switch (this) {
      case CALLBACK -> barrier.execute(source, ref, work::on);
      case STATEMENTS -> barrier.execute(source, ref, work);
      case FRAMEWORK -> barrier.executeIn(source, task -> transact(source, task), ref, work);
      case RUN -> run(barrier, source, ref, work);
    };
  }

  private static Verdict run(Barrier barrier, DataSource source, BranchRef ref, SqlChanges work) {
    Function<byte[], byte[]> same = Function.identity();
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      Verdict verdict = barrier.run(connection, ref, same, same, work).toVerdict(same);
      connection.commit();
      return verdict;
    } catch (SQLException failure) {
      return VerdictException.toVerdict(new IllegalStateException(failure));
    }
  }

  private static void transact(DataSource source, Consumer<Connection> task) {
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      try {
        task.accept(connection);
        connection.commit();
      } finally {
        connection.rollback();
      }
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }
}
