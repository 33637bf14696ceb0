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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Databases that were seen to write are prepared without being asked whether they have. */
class KnownWritersTest {
  private static final String QUESTION = "if_assigned";

  private Tapped a;
  private Banks banks;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    a = new Tapped(Postgres.shared().newDatabase());
    banks = new Banks(directory, Banks.CONFIG, a.dataSource(), Postgres.shared().newDatabase());
  }

  @AfterEach
  void close() throws Exception {
    banks.close();
  }

  /** A way to change rows, and to say so. */
  private enum Way {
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
  @EnumSource(Way.class)
  void who_was_seen_to_write_is_not_asked(Way way) throws Exception {
    Outcome<Boolean> outcome =
        banks.coordinator.run(
            tx -> {
              way.write(tx.connection(banks.atA), "update account set cents = 7 where id = 1");
              way.write(tx.connection(banks.atB), "update account set cents = 8 where id = 1");
              return true;
            });
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(a.sent).noneMatch(sql -> sql.contains(QUESTION));
    assertThat(banks.cents(banks.a)).isEqualTo(7);
    assertThat(banks.cents(banks.b)).isEqualTo(8);
  }

  /** A function writes, and its statement looks like a question. */
  @Test
  @Tag("trap-43")
  void who_was_not_seen_to_write_is_asked() throws Exception {
    Sql.execute(
        banks.a,
        "create function take() returns int language sql"
            + " as 'update account set cents = cents - 10 returning 1'");
    Outcome<Long> outcome =
        banks.coordinator.run(
            tx -> {
              Sql.execute(tx.connection(banks.atB), "update account set cents = 110");
              Sql.execute(tx.connection(banks.atA), "update account set cents = 5 where id = 2");
              return Sql.number(tx.connection(banks.atA), "select take()");
            });
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(a.sent).anyMatch(sql -> sql.contains(QUESTION));
    assertThat(banks.cents(banks.a)).isEqualTo(90);
    assertThat(banks.cents(banks.b)).isEqualTo(110);
  }

  /** Nobody has heard its number: it is found by its name, now or when it comes late. */
  @ParameterizedTest
  @Tag("trap-36")
  @ValueSource(booleans = {true, false})
  void a_prepare_without_an_answer_undoes_all_and_stays_nowhere(boolean arrives) throws Exception {
    a.lose("prepare transaction", arrives);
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
  void a_statement_leads_back_to_a_connection_that_cannot_be_ended() throws Exception {
    try (TwoPhaseTransaction tx = banks.coordinator.begin()) {
      Connection connection = tx.connection(banks.atA);
      try (Statement statement = connection.createStatement()) {
        assertThat(statement.getConnection()).isSameAs(connection);
        assertThat(new HashSet<>(List.of(statement, connection.createStatement())))
            .hasSize(2)
            .contains(statement);
        assertThatThrownBy(() -> statement.getConnection().commit())
            .hasMessageContaining("the coordinator ends it");
      }
    }
  }
}
