package payouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.saga.TestSagas;
import io.quorate.spring.AutoConfigureSagas;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import payouts.MockBank.Response;

/** Follows one payout of 40 cents from a balance of 100, on a clock that the test advances. */
@SpringBootTest(properties = "spring.main.banner-mode=off")
@AutoConfigureSagas
abstract class PayoutFixture {
  static final Duration MINUTE = Duration.ofMinutes(1);
  static final Duration HOUR = Duration.ofHours(1);
  static final Duration TWO_DAYS = Duration.ofDays(2);
  static final Response ACCOUNT_CLOSED = Response.error(422, "the payee's account is closed");

  // Distinct for each test, because the barrier's rows stay in the database.
  final TxId id = new TxId(UUID.randomUUID().toString());
  final Payout payout = new Payout(id.value(), 40);

  @Autowired TestSagas clock;
  @Autowired MockBank bank;
  @Autowired private PayoutController controller;
  @Autowired private JdbcTemplate jdbc;

  @BeforeEach
  void openAccount() {
    jdbc.update("insert into seller values (?, 100)", payout.seller());
    bank.reset(clock::now);
  }

  void request() {
    controller.request(id.value(), payout);
  }

  Outcome<?> outcome() {
    return clock.outcome(id);
  }

  /** Checks the outcome, the states of all the bank's transfers, and that the ledger agrees. */
  void expect(Class<?> ending, String... statement) {
    assertThat(outcome()).isInstanceOf(ending);
    assertThat(bank.statement()).containsExactly(statement);
    String books =
        switch (outcome()) {
          case Outcome.Done<?> _ -> "60 paid tr-1";
          case Outcome.Undone<?> _ -> "100 failed";
          default -> "60 pending";
        };
    String select =
        "select concat_ws(' ', cents, status, transfer) from seller, payout"
            + " where seller.id = ? and payout.id = ?";
    assertThat(jdbc.queryForObject(select, String.class, payout.seller(), id.value()))
        .isEqualTo(books);
  }
}
