package io.quorate.testkit.barrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Work that ignores the barrier's connection and uses Spring's {@link JdbcClient}. */
final class SpringBarrierTest {
  private static final BranchRef REF =
      new BranchRef(new TxId("a"), "debit", Phase.TRY, 1, new Epoch("test", 1), Instant.EPOCH);

  private final Barrier barrier = Barrier.postgres();
  private final DataSource database = Postgres.shared().newDatabase();
  private final JdbcClient sql = JdbcClient.create(database);
  private final TransactionTemplate transaction =
      new TransactionTemplate(new DataSourceTransactionManager(database));

  SpringBarrierTest() throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    sql.sql("create table debit (cents int)").update();
  }

  private Verdict debit(int cents) {
    return barrier.execute(
        database,
        REF,
        connection -> {
          sql.sql("insert into debit values (?)").param(cents).update();
          if (cents > 100) {
            throw new Refusal("no funds");
          }
          return new byte[0];
        });
  }

  private List<@Nullable Integer> debits() {
    return sql.sql("select cents from debit").query(Integer.class).list();
  }

  @Test
  void changes_through_the_jdbc_client_commit_once() {
    assertThat(List.of(debit(10), debit(10))).hasOnlyElementsOfType(Verdict.Ok.class);
    assertThat(debits()).containsExactly(10);
  }

  @Test
  void a_refusal_rolls_back_the_work_but_not_an_outer_transaction() {
    transaction.executeWithoutResult(status -> {
      assertThat(debit(500)).isEqualTo(new Verdict.No("no funds"));
      sql.sql("insert into debit values (1)").update();
    });

    assertThat(debits()).containsExactly(1);
  }

  @Test
  void an_inner_rollback_is_not_reported_as_success() {
    Verdict verdict =
        barrier.execute(
            database,
            REF,
            connection -> {
              sql.sql("insert into debit values (1)").update();
              transaction.executeWithoutResult(TransactionStatus::setRollbackOnly);
              return new byte[0];
            });

    assertThat(verdict).isInstanceOf(Verdict.Unknown.class);
    assertThat(debits()).isEmpty();
  }
}
