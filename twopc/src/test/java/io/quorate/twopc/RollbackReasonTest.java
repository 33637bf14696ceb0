package io.quorate.twopc;

import static io.quorate.twopc.Logged.logOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A database's error is logged, and not part of the reason that the caller receives. */
@Timeout(300)
final class RollbackReasonTest {
  private static final String ERROR = "Key (parent)=(77) is not present";

  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;

  /** Opens banks in which {@link #violate} makes the prepare or commit of b fail. */
  private Banks banks(TwoPhaseConfig config) throws Exception {
    Banks banks = opened.add(new Banks(directory, config));
    Sql.execute(
        banks.b,
        "alter table account add parent int references account deferrable initially deferred");
    return banks;
  }

  private static String violate(TwoPhaseTransaction tx, Participant at) throws SQLException {
    Sql.execute(tx.connection(at), "insert into account values (2, 0, 77)");
    return "inserted";
  }

  private static void assertUndone(Outcome<?> outcome, String reason) {
    assertThat(outcome).isEqualTo(new Outcome.Undone<>(outcome.id(), reason));
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false"})
  void a_refused_prepare(boolean isParallel, boolean answersEarly) throws Throwable {
    Banks banks = banks(Banks.CONFIG.withParallel(isParallel).withAnswerEarly(answersEarly));
    TwoPhaseCoordinator.Work<String, SQLException> work =
        tx -> violate(tx, banks.atB) + banks.work(tx, 10);

    String log = logOf(() -> assertUndone(banks.coordinator.run(work), "b refused"));

    assertThat(log).containsOnlyOnce("transaction rolled back tx=").contains(ERROR);
  }

  @Test
  void a_refused_one_phase_commit() throws Throwable {
    Banks banks = banks(Banks.CONFIG);

    String log =
        logOf(() -> assertUndone(banks.coordinator.run(tx -> violate(tx, banks.atB)), "b refused"));

    assertThat(log).contains(ERROR);
  }

  @Test
  void a_refused_commit_of_the_last_resource() throws Throwable {
    Banks banks = banks(Banks.CONFIG);
    Participant last = Participant.postgresWithLog("b", banks.b);
    var stored =
        opened.add(
            JdbcTransactionLog.open(JdbcLogConfig.builder(banks.b).createTables(true).build()));
    var coordinator = opened.add(TwoPhaseCoordinator.open(stored, "last", banks.atA, last));
    TwoPhaseCoordinator.Work<String, SQLException> work =
        tx -> {
          Sql.execute(tx.connection(banks.atA), "update account set cents = 1");
          return violate(tx, last);
        };

    String log =
        logOf(() -> assertUndone(coordinator.run(work), "the log's database did not commit"));

    assertThat(log).contains(ERROR);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_applications_own_reason_keeps_its_text_and_is_not_logged(boolean refuses)
      throws Throwable {
    Banks banks = banks(Banks.CONFIG);
    String reason = "not enough: 30 are missing";
    TwoPhaseCoordinator.Work<String, SQLException> work =
        tx -> {
          if (refuses) {
            throw new Refusal(reason);
          }
          tx.setRollbackOnly(reason);
          return "marked";
        };

    assertThat(logOf(() -> assertUndone(banks.coordinator.run(work), reason)))
        .doesNotContain("transaction rolled back");
  }
}
