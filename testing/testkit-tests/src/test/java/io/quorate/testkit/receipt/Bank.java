package io.quorate.testkit.receipt;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.springframework.jdbc.core.simple.JdbcClient;

/** A participant with one account, behind a barrier in a database of its own. */
record Bank(DataSource database) {
  /** Opens a bank that accepts this many charges, and declines the rest. */
  static Bank withLimit(int charges) {
    var database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    try (Connection connection = database.getConnection()) {
      Barrier.h2().createTable(connection);
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
    JdbcClient.create(database)
        .sql("create table account as select 0 as charged, %d as allowed".formatted(charges))
        .update();
    return new Bank(database);
  }

  Verdict call(BranchRef ref) {
    return Barrier.h2().execute(database, ref, work(ref));
  }

  private static SqlChanges work(BranchRef ref) {
    return switch (ref.phase()) {
      case TRY ->
          SqlChanges.change("update account set charged = charged + 1 where charged < allowed")
              .orRefuse("declined");
      case CONFIRM -> SqlChanges.none();
      case CANCEL -> SqlChanges.change("update account set charged = charged - 1");
    };
  }

  /** Makes every refund fail with a database error. */
  void rejectRefunds() {
    JdbcClient.create(database).sql("alter table tx_barrier add check (state <> 3)").update();
  }

  int charged() {
    return JdbcClient.create(database)
        .sql("select charged from account")
        .query(Integer.class)
        .single();
  }
}
