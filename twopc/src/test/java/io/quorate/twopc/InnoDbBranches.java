package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.database.MySqlServer;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests transactions across PostgreSQL and a MySQL or MariaDB server that a subclass provides. */
@Timeout(300)
abstract class InnoDbBranches {
  @TempDir Path directory;
  private DataSource maria;
  private DataSource postgres;
  private Participant atMaria;
  private Participant atPostgres;
  private TransactionLog log;
  private TwoPhaseCoordinator coordinator;

  /** A JDBC URL with user and password. */
  abstract String url() throws SQLException;

  @BeforeEach
  void open() throws Exception {
    maria = MySql.dataSource(url());
    postgres = Postgres.shared().newDatabase();
    atMaria = Participant.xa("maria", (XADataSource) maria);
    atPostgres = Participant.postgres("postgres", postgres);
    Sql.execute(
        maria,
        "drop table if exists entry",
        "create table entry (id int primary key) engine=innodb");
    Sql.execute(postgres, "create table entry (id int primary key)");
    log = FileTransactionLog.open(directory, Banks.LOG);
    coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0, atMaria, atPostgres);
  }

  @AfterEach
  void close() {
    coordinator.close();
    log.close();
  }

  private String insert(TwoPhaseTransaction tx, int id) throws SQLException {
    Sql.execute(tx.connection(atMaria), "insert into entry values (" + id + ")");
    Sql.execute(tx.connection(atPostgres), "insert into entry values (" + id + ")");
    return "inserted";
  }

  @Test
  void commits_and_rolls_back_together_with_postgres() throws Exception {
    assertThat(coordinator.run(tx -> insert(tx, 1))).isInstanceOf(Outcome.Done.class);
    try (TwoPhaseTransaction tx = coordinator.begin()) {
      insert(tx, 2);
    }
    for (DataSource each : new DataSource[] {maria, postgres}) {
      assertThat(Sql.number(each, "select count(*) from entry")).isEqualTo(1);
    }
  }

  /** On MariaDB, an "unknown XID" error can mean that another connection still owns the branch. */
  @Test
  void a_branch_owned_by_an_open_connection_is_not_considered_finished() throws Exception {
    BranchId id = new BranchId(new TxId("bank.0.1"), "maria");
    XAConnection owner = ((XADataSource) maria).getXAConnection();
    XAResource resource = owner.getXAResource();
    Connection connection = owner.getConnection();
    resource.start(id.xid(), XAResource.TMNOFLAGS);
    Sql.execute(connection, "insert into entry values (7)");
    resource.end(id.xid(), XAResource.TMSUCCESS);
    assertThat(resource.prepare(id.xid())).isEqualTo(XAResource.XA_OK);

    if (MySqlServer.isMariaDb(connection)) { // MySQL detaches a branch when it is prepared.
      assertThat(atMaria.store().finish(id, true, new byte[0], 5))
          .isInstanceOf(Verdict.Unknown.class)
          .asString()
          .contains("still prepared");
    }

    owner.close();
    await().until(() -> atMaria.store().finish(id, true, new byte[0], 1) instanceof Verdict.Ok);
    assertThat(Sql.number(maria, "select count(*) from entry")).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback"})
  void the_runbooks_statement_ends_a_branch_whose_log_is_lost(String end) throws Exception {
    Path page = Path.of(System.getProperty("quorate.root"), "docs/operations/two-phase-commit.md");
    String printed =
        Pattern.compile("`(xa commit [^`]+)`")
            .matcher(Files.readString(page))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    Xid xid = new BranchId(new TxId("lost.2.2.identity"), "savings").xid();
    XAConnection owner = ((XADataSource) maria).getXAConnection();
    Connection connection = owner.getConnection();
    owner.getXAResource().start(xid, XAResource.TMNOFLAGS);
    Sql.execute(connection, "insert into entry values (7)");
    owner.getXAResource().end(xid, XAResource.TMSUCCESS);
    owner.getXAResource().prepare(xid);
    owner.close();

    String statement = printed.replace("commit", end);
    try (Connection operator = maria.getConnection();
        Statement recover = operator.createStatement();
        ResultSet branches = recover.executeQuery("xa recover")) {
      while (branches.next()) {
        String data = branches.getString("data");
        int length = branches.getInt("gtrid_length");
        if (data.startsWith("lost.")) {
          statement =
              statement
                  .replace("TRANSACTION", data.substring(0, length))
                  .replace("PARTICIPANT", data.substring(length));
        }
      }
    }
    String filledIn = statement;
    // MariaDB releases the branch a moment after its connection has closed.
    await().ignoreException(SQLException.class).untilAsserted(() -> Sql.execute(maria, filledIn));

    assertThat(Sql.number(maria, "select count(*) from entry"))
        .isEqualTo(end.equals("commit") ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "commit",
        "create table more (id int)",
        "/*!50000 truncate entry */",
        "set autocommit = 1",
        "lock tables entry write"
      })
  void a_statement_that_would_commit_is_rejected_and_the_transaction_rolls_back(String sql)
      throws Exception {
    TwoPhaseTransaction tx = coordinator.begin();
    insert(tx, 1);
    assertThatThrownBy(() -> Sql.execute(tx.connection(atMaria), sql))
        .hasMessageContaining("only the coordinator may commit or roll back");
    assertThat(tx.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(Sql.number(maria, "select count(*) from entry")).isZero();
  }

  @Test
  void variables_and_the_isolation_level_do_not_reach_the_next_transaction() throws Exception {
    TwoPhaseTransaction first = coordinator.begin();
    Sql.execute(first.connection(atMaria), "set @tenant = 7");
    assertThat(first.commit()).isInstanceOf(Outcome.Done.class);
    try (Connection outside = atMaria.connection()) {
      outside.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
    }
    try (TwoPhaseTransaction next = coordinator.begin()) {
      assertThat(Sql.number(next.connection(atMaria), "select @tenant is null")).isOne();
      assertThat(next.connection(atMaria).getTransactionIsolation())
          .isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
    }
  }
}
