package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.xa.PGXADataSource;

/**
 * Injects an {@link Error} into each driver call in turn, and checks that the reported outcome
 * matches the database and that no connection leaks.
 */
@Tag("integration")
@Timeout(600)
final class DriverErrorTest {
  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;
  private final FaultyDriver driver = new FaultyDriver();

  /** The role of the faulty participant in a transaction. */
  enum Use {
    TWO_PHASES,
    ONE_PHASE,
    READ,
    ROLLBACK
  }

  @ParameterizedTest
  @CsvSource({
    "false, TWO_PHASES",
    "false, ONE_PHASE",
    "false, READ",
    "false, ROLLBACK",
    "true, TWO_PHASES",
    "true, ONE_PHASE",
    "true, ROLLBACK"
  })
  void the_outcome_matches_the_database(boolean isXa, Use use) throws Exception {
    DataSource database = Postgres.shared().newDatabase();
    Connection observer = opened.add(database.getConnection());
    Sql.execute(observer, "create table entry (tx text)");
    Participant faulty = faulty(isXa, database, observer.getMetaData().getURL());
    Participant healthy =
        Participant.postgres("healthy", opened.add(Pools.of(observer.getMetaData().getURL())));
    TransactionLog log = opened.add(FileTransactionLog.open(directory, Banks.LOG));
    var config = Banks.CONFIG.withCommitWait(Duration.ofMinutes(2));
    var coordinator = opened.add(TwoPhaseCoordinator.open(log, config, () -> 0, faulty, healthy));

    for (int point = 2; point == 2 || !driver.failed.isEmpty(); point++) {
      driver.failAt(point / 2, point % 2 == 1);
      TwoPhaseTransaction tx = coordinator.begin();
      work(tx, use, faulty, healthy);
      Outcome<TxId> outcome = tx.commit();
      driver.disarm();

      String where = "%s at %d in %s".formatted(outcome, point, driver.failed);
      long rows = Sql.number(observer, "select count(*) from entry where tx = '" + tx.id() + "'");
      switch (outcome) {
        case Outcome.Done<TxId> done ->
            assertThat(rows).as(where).isEqualTo(use == Use.TWO_PHASES ? 2 : 1);
        case Outcome.Undone<TxId> undone -> assertThat(rows).as(where).isZero();
        // XA cannot report the result of a one-phase commit.
        default ->
            assertThat(isXa && use == Use.ONE_PHASE && driver.failed.contains("commit"))
                .as(where)
                .isTrue();
      }
      assertThat(driver.open).as(where).isEmpty();
      assertThat(healthy.store().prepared()).as(where).isEmpty();
    }
  }

  private Participant faulty(boolean isXa, DataSource database, String url) {
    if (!isXa) {
      return Participant.postgres("faulty", driver.wrap(DataSource.class, database));
    }
    PGXADataSource source = new PGXADataSource();
    source.setUrl(url);
    source.setUser("postgres");
    Participant participant = Participant.xa("faulty", driver.wrap(XADataSource.class, source));
    // A closed pool keeps no idle connections, which would look like leaks.
    participant.store().close();
    return participant;
  }

  private static void work(TwoPhaseTransaction tx, Use use, Participant faulty, Participant healthy)
      throws SQLException {
    String insert = "insert into entry values ('" + tx.id() + "')";
    try {
      Sql.execute(tx.connection(faulty), use == Use.READ ? "select 1" : insert);
    } catch (NoClassDefFoundError injected) {
      tx.setRollbackOnly("the work failed");
    }
    if (use != Use.ONE_PHASE) {
      Sql.execute(tx.connection(healthy), insert);
    }
    if (use == Use.ROLLBACK) {
      tx.setRollbackOnly("refused");
    }
  }
}
