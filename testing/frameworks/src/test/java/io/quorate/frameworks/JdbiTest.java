package io.quorate.frameworks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.barrier.SqlWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The barrier in a JDBI transaction. */
final class JdbiTest extends FrameworkContract {
  @AutoClose private final HikariDataSource pool = new HikariDataSource();
  private final Jdbi jdbi = Jdbi.create(pool);

  JdbiTest() throws SQLException {
    pool.setDataSource(database);
  }

  private Verdict once(BranchRef ref, SqlWork<byte[]> work) {
    // #region barrier-on-jdbi
    return barrier.executeIn(
        pool,
        task -> jdbi.useTransaction(handle -> task.accept(handle.getConnection())),
        ref,
        work);
    // #endregion
  }

  @Override
  Verdict change(BranchRef ref, int amount, Runnable last) {
    return once(
        ref,
        connection -> {
          jdbi.useHandle(handle -> handle.execute("update product set stock = stock + ?", amount));
          last.run();
          return new byte[0];
        });
  }

  @Test
  void a_call_within_a_transaction_is_rejected() {
    assertRejectedWithin(call -> jdbi.useTransaction(outer -> call.run()));
  }

  @Test
  void a_connection_without_a_transaction_is_rejected_before_the_work() {
    Consumer<Consumer<Connection>> noTransaction =
        task -> jdbi.useHandle(handle -> task.accept(handle.getConnection()));
    var work = SqlChanges.change("update product set stock = 0");

    assertThatIllegalStateException()
        .isThrownBy(() -> barrier.executeIn(pool, noTransaction, TRY, work))
        .withMessageStartingWith("transactions: passed a connection with autocommit on");
    assertThat(stock()).isEqualTo(100);
  }
}
