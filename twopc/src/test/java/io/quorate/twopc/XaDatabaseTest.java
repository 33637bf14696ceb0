package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests transactions across H2, through XA, and PostgreSQL, through PREPARE TRANSACTION. */
@Timeout(300)
class XaDatabaseTest {
  @TempDir Path directory;
  private JdbcDataSource h2;
  private javax.sql.DataSource postgres;
  private Participant atH2;
  private Participant atPostgres;
  private TransactionLog log;
  private TwoPhaseCoordinator coordinator;

  @BeforeEach
  void open() throws Exception {
    h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:" + directory.resolve("h2") + ";DB_CLOSE_DELAY=-1");
    postgres = Postgres.shared().newDatabase();
    atH2 = Participant.xa("h2", h2);
    atPostgres = Participant.postgres("postgres", postgres);
    Sql.execute(h2, "create table entry (id int primary key)");
    Sql.execute(postgres, "create table entry (id int primary key)");
    log = FileTransactionLog.open(directory.resolve("log"), Banks.LOG);
    coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0, atH2, atPostgres);
  }

  @AfterEach
  void close() throws Exception {
    coordinator.close();
    log.close();
    // A normal shutdown occasionally fails with an internal assertion error in H2.
    Sql.execute(h2, "shutdown immediately");
  }

  private String insert(TwoPhaseTransaction tx, int id) throws SQLException {
    Sql.execute(tx.connection(atH2), "insert into entry values (" + id + ")");
    Sql.execute(tx.connection(atPostgres), "insert into entry values (" + id + ")");
    return "inserted";
  }

  private void assertBoth(int count) throws SQLException {
    assertThat(Sql.number(h2, "select count(*) from entry")).isEqualTo(count);
    assertThat(Sql.number(postgres, "select count(*) from entry")).isEqualTo(count);
  }

  @Test
  void xa_and_native_branches_commit_and_roll_back_together() throws Exception {
    for (int i = 1; i <= 3; i++) {
      int id = i;
      assertThat(coordinator.run(tx -> insert(tx, id))).isInstanceOf(Outcome.Done.class);
    }
    try (TwoPhaseTransaction tx = coordinator.begin()) {
      insert(tx, 4);
    }
    assertBoth(3);
    try (Connection outside = atH2.connection()) {
      assertThat(outside.getAutoCommit()).isTrue();
      Sql.execute(outside, "insert into entry values (9)");
    }
    assertThat(Sql.number(h2, "select count(*) from entry")).isEqualTo(4);
  }

  /** H2 rolls a prepared branch back when its connection is closed. */
  @Test
  void a_branch_that_another_connection_prepared_is_found_and_ended() throws Exception {
    XAConnection owner = h2.getXAConnection();
    BranchId id = new BranchId(new io.quorate.core.tx.TxId("bank.0.1"), "h2");
    XAResource resource = owner.getXAResource();
    Connection connection = owner.getConnection();
    resource.start(id.xid(), XAResource.TMNOFLAGS);
    Sql.execute(connection, "insert into entry values (1)");
    resource.end(id.xid(), XAResource.TMSUCCESS);
    assertThat(resource.prepare(id.xid())).isEqualTo(XAResource.XA_OK);

    assertThat(coordinator.inDoubt().branches())
        .extracting(InDoubt.Prepared::globalId)
        .isEqualTo(List.of(id.gid()));
    assertThat(atH2.store().finish(id, true, new byte[0], 1))
        .isInstanceOf(io.quorate.core.tx.Verdict.Ok.class);
    assertThat(coordinator.inDoubt().branches()).isEmpty();
    assertThat(Sql.number(h2, "select count(*) from entry")).isEqualTo(1);
    owner.close();
  }
}
