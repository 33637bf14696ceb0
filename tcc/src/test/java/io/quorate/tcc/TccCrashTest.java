package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import io.quorate.testkit.crash.Verifies;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates a coordinator crash at every log append and every message, along with lost, delayed and
 * duplicated messages. The participants run their real code and barriers on H2.
 */
@Timeout(300)
@Verifies({"INV-tx-A", "INV-tx-B", "INV-tx-C", "INV-tx-D", "INV-tx-E", "INV-tx-F", "INV-tx-G"})
class TccCrashTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long MONEY = 1000;

  private final Retry retry =
      Retry.exponential(Duration.ofMillis(50), Duration.ofSeconds(1)).attempts(3);
  private final Terms terms = new Terms(Duration.ofSeconds(1), retry, retry.attempts(30));
  private final List<Bank> banks = new ArrayList<>();

  private Reservation<String> move(String name, Move move) throws SQLException {
    Bank bank = H2Banks.open(name).with(move.account(), MONEY);
    banks.add(bank);
    return bank.participant().on(terms).with(move);
  }

  private void reset() {
    for (Bank bank : banks) {
      try (Connection connection = bank.dataSource().getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("update account set free = " + MONEY + ", held = 0");
        statement.execute("delete from " + Bank.BARRIER);
      } catch (SQLException broken) {
        throw new IllegalStateException(broken);
      }
    }
  }

  private void check() {
    try {
      long free = 0;
      for (Bank bank : banks) {
        assertThat(bank.held()).as("held at " + bank.name()).isZero();
        assertThat(bank.undecided()).as("undecided at " + bank.name()).isZero();
        free += bank.free();
      }
      assertThat(free).as("total balance").isEqualTo(MONEY * banks.size());
    } catch (SQLException broken) {
      throw new IllegalStateException(broken);
    }
  }

  @Tag("long")
  @Test
  void a_transfer_between_two_databases_survives_every_pair_of_faults() throws Exception {
    Reservation<String> debit = move("bank-a", Move.from("alice", 300));
    Reservation<String> credit = move("bank-b", Move.to("bob", 300));
    report(of(debit, credit).exhaust(), 8_000);
  }

  @Tag("long")
  @Test
  void a_transfer_between_three_databases_survives_every_fault_and_many_pairs() throws Exception {
    Reservation<String> debit = move("bank-a", Move.from("alice", 300));
    Reservation<String> credit = move("bank-b", Move.to("bob", 290));
    Reservation<String> fee = move("bank-c", Move.to("house", 10));
    report(of(debit, credit, fee).faultsMax(1).exhaust(), 300);
    report(of(debit, credit, fee).sample(1_500), 1_000);
  }

  private CrashPoints of(Reservation<?>... reservations) {
    // #region tcc-crash-points
    var protocol = TccCoordinator.protocol(TccConfig.defaults(), participants(reservations));
    return CrashPoints.of(protocol, TccCoordinator.plan(TIMEOUT, reservations))
        .performingUnguarded(this::reset, this::check);
    // #endregion
  }

  private static Participant<?, ?>[] participants(Reservation<?>... reservations) {
    Participant<?, ?>[] participants = new Participant<?, ?>[reservations.length];
    for (int i = 0; i < reservations.length; i++) {
      participants[i] = reservations[i].participant();
    }
    return participants;
  }

  private static void report(CrashReport report, int least) {
    System.out.println(report);
    assertThat(report.runs()).isGreaterThan(least);
    assertThat(report.ends()).containsKeys("done", "undone");
  }
}
