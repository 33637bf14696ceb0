package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Branches whose update counts show a write are prepared without the read-only check. */
@Tag("integration")
class KnownWritersTest {
  private static final String READ_ONLY_CHECK = "if_assigned";

  private SqlInterceptor a;
  private Banks banks;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    a = new SqlInterceptor(Postgres.shared().newDatabase());
    banks = new Banks(directory, Banks.CONFIG, a.dataSource(), Postgres.shared().newDatabase());
  }

  @AfterEach
  void close() throws Exception {
    banks.close();
  }

  /** The JDBC methods that change rows and report an update count. */
  private enum WriteMethod {
    EXECUTE {
      @Override
      void write(Connection at, String sql) throws SQLException {
        Sql.execute(at, sql);
      }
    },
    UPDATE {
      @Override
      void write(Connection at, String sql) throws SQLException {
        try (PreparedStatement statement = at.prepareStatement(sql)) {
          assertThat(statement.executeUpdate()).isEqualTo(1);
        }
      }
    },
    LARGE {
      @Override
      void write(Connection at, String sql) throws SQLException {
        try (Statement statement = at.createStatement()) {
          assertThat(statement.executeLargeUpdate(sql)).isEqualTo(1);
        }
      }
    },
    BATCH {
      @Override
      void write(Connection at, String sql) throws SQLException {
        try (PreparedStatement statement = at.prepareStatement(sql)) {
          statement.addBatch();
          statement.addBatch();
          assertThat(statement.executeBatch()).containsExactly(1, 1);
        }
      }
    };

    abstract void write(Connection at, String sql) throws SQLException;
  }

  @ParameterizedTest
  @EnumSource(WriteMethod.class)
  void a_known_writer_skips_the_read_only_check(WriteMethod method) throws Exception {
    Outcome<Boolean> outcome =
        banks.coordinator.run(tx -> {
          method.write(tx.connection(banks.atA), "update account set cents = 7 where id = 1");
          method.write(tx.connection(banks.atB), "update account set cents = 8 where id = 1");
          return true;
        });
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(a.sent).noneMatch(sql -> sql.contains(READ_ONLY_CHECK));
    assertThat(banks.cents(banks.a)).isEqualTo(7);
    assertThat(banks.cents(banks.b)).isEqualTo(8);
  }

  @Test
  void a_known_writer_prepares_after_an_earlier_resource_but_commits_before_it() throws Exception {
    TwoPhaseTransaction tx = banks.coordinator.begin();
    tx.enlist(
        new ScriptedXaResource()
            .whilePreparing(() -> a.sent.add("prepare broker"))
            .whileCommitting(() -> a.sent.add("commit broker")));
    Sql.execute(tx.connection(banks.atA), "update account set cents = 7 where id = 1");

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(String.join("; ", a.sent).toLowerCase(Locale.ROOT))
        .containsSubsequence(
            "prepare broker", "prepare transaction", "commit prepared", "commit broker");
  }

  @Test
  void a_known_writer_after_a_read_only_resource_commits_in_one_phase() throws Exception {
    TwoPhaseTransaction tx = banks.coordinator.begin();
    tx.enlist(new ScriptedXaResource().votesReadOnly());
    Sql.execute(tx.connection(banks.atA), "update account set cents = 7 where id = 1");
    Sql.execute(tx.connection(banks.atA), "notify changes"); // This cannot be prepared.

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(banks.cents(banks.a)).isEqualTo(7);
  }

  /** A function called from a SELECT writes without reporting an update count. */
  @Test
  void a_branch_without_an_observed_write_gets_the_read_only_check() throws Exception {
    Sql.execute(
        banks.a,
        "create function take() returns int language sql"
            + " as 'update account set cents = cents - 10 returning 1'");
    Outcome<Long> outcome =
        banks.coordinator.run(tx -> {
          Sql.execute(tx.connection(banks.atB), "update account set cents = 110");
          Sql.execute(tx.connection(banks.atA), "update account set cents = 5 where id = 2");
          return Sql.number(tx.connection(banks.atA), "select take()");
        });
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(a.sent).anyMatch(sql -> sql.contains(READ_ONLY_CHECK));
    assertThat(banks.cents(banks.a)).isEqualTo(90);
    assertThat(banks.cents(banks.b)).isEqualTo(110);
  }

  /** The PostgreSQL transaction ID is unknown, so the branch has to be found by its global ID. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_lost_prepare_response_rolls_back_and_leaves_no_prepared_branch(boolean arrives)
      throws Exception {
    a.disconnectAt("prepare transaction", arrives);
    Outcome<String> outcome = banks.transfer(10);
    assertThat(outcome).isInstanceOf(Outcome.Undone.class);
    assertThat(banks.prepared()).isZero();

    try (Connection late = banks.a.getConnection()) {
      late.setAutoCommit(false);
      Sql.execute(late, "update account set cents = 0");
      Sql.execute(late, "prepare transaction '" + new BranchId(outcome.id(), "a").gid() + "'");
    }
    assertThat(banks.prepared()).isEqualTo(1);
    banks.sweep();
    assertThat(banks.prepared()).isZero();
    assertThat(banks.cents(banks.a)).isEqualTo(100);
    assertThat(banks.cents(banks.b)).isEqualTo(100);
  }

  @Test
  void the_connection_of_a_statement_also_rejects_commit() throws Exception {
    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      Connection connection = tx.connection(banks.atA);
      try (Statement statement = connection.createStatement()) {
        assertThat(statement.getConnection()).isSameAs(connection);
        assertThat(new HashSet<>(List.of(statement, connection.createStatement())))
            .hasSize(2)
            .contains(statement);
        assertThatThrownBy(() -> statement.getConnection().commit())
            .hasMessageContaining("only the coordinator may commit or roll back");
      }
    }
  }
}
