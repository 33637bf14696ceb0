package io.quorate.saga;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.machine.Resolution;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole sagas whose steps have chosen no check, and ignore the verdicts of their barriers. */
final class DefaultCheckTest extends Running {
  private final Barrier barrier = Barrier.h2();
  private final Step<String, Void> book = steps.compensatable("book", this::book, this::book);
  private final Step<String, Void> charge = steps.pivot("charge", this::book);
  private boolean failsRefunds;

  @BeforeEach
  void createTables() throws SQLException {
    try (Connection connection = database.getConnection()) {
      barrier.createTable(connection);
    }
    Wallets.sql(database, "create table effect (number int auto_increment, what varchar)");
  }

  private Verdict book(StepContext call, String card) {
    boolean isRefund = call.branch().phase() == Phase.CANCEL;
    String what = (isRefund ? "undo " : "") + call.branch().branch();
    return barrier.execute(
        database,
        call.branch(),
        connection -> {
          if (what.equals("charge") && card.equals("expired")) {
            throw new Refusal("declined");
          }
          if (isRefund && failsRefunds) {
            throw new SQLException("disk full");
          }
          try (var insert = connection.prepareStatement("insert into effect (what) values (?)")) {
            insert.setString(1, what);
            insert.executeUpdate();
          }
          return new byte[0];
        });
  }

  private List<String> effects() throws SQLException {
    return Wallets.sql(database, "select what from effect order by number");
  }

  private TestSagas run(SagaDefinition<String> saga, String card) {
    TestSagas sagas = opened(TestSagas.open(saga));
    sagas.run(saga, ID, card);
    return sagas;
  }

  @Test
  void a_valid_card_is_done() throws SQLException {
    assertThat(run(saga(1, book, charge), "valid").outcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(effects()).containsExactly("book", "charge");
  }

  @Test
  void a_declined_card_is_undone() throws SQLException {
    assertThat(run(saga(1, book, charge), "expired").outcome(ID))
        .isEqualTo(new Outcome.Undone<>(ID, "charge refused: declined"));
    assertThat(effects()).containsExactly("book", "undo book");
  }

  @Test
  void an_unchecked_step_may_ignore_the_decline() {
    assertThat(run(saga(1, book, charge.unchecked()), "expired").outcome(ID))
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_refund_that_fails_is_retried_and_the_saga_is_undone_only_after_it() throws SQLException {
    failsRefunds = true;
    TestSagas sagas = run(saga(1, book, charge), "expired");
    sagas.advance(ofMinutes(5));
    assertThat(sagas.outcome(ID))
        .isEqualTo(new Outcome.Pending<>(ID, Outcome.Direction.BACKWARD, List.of("book")));

    failsRefunds = false;
    sagas.advance(ofMinutes(1));

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(effects()).containsExactly("book", "undo book");
  }

  @Test
  void a_refund_that_keeps_failing_is_parked() throws SQLException {
    failsRefunds = true;
    TestSagas sagas = run(saga(1, book, charge), "expired");

    sagas.advance(ofMinutes(61));

    assertThat(sagas.outcome(ID))
        .isInstanceOf(Outcome.Parked.class)
        .asString()
        .contains("disk full");
    assertThat(effects()).containsExactly("book");
  }

  @Test
  void a_refusal_after_an_applied_change_is_parked_and_can_be_undone() throws SQLException {
    Step.Work<String> refusesLate =
        (call, card) -> {
          book(call, card);
          throw new Refusal("sold out");
        };
    TestSagas sagas = run(saga(1, steps.compensatable("book", refusesLate, this::book)), "valid");
    assertThat(sagas.outcome(ID))
        .isInstanceOf(Outcome.Parked.class)
        .asString()
        .contains("sold out");
    assertThat(effects()).containsExactly("book");

    sagas
        .coordinator()
        .operator()
        .resolve(ID, new Resolution("book", Resolution.Action.UNDO, "ann", "88"));

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(effects()).containsExactly("book", "undo book");
  }

  @Test
  void a_retriable_step_is_parked_immediately_if_its_barrier_has_stored_a_refusal() {
    TestSagas sagas = run(saga(1, steps.retriable("charge", this::book)), "expired");

    assertThat(sagas.outcome(ID).toString())
        .contains("Parked", "the barrier has stored a refusal: declined", "TAKE_AS_DONE");
  }

  @Test
  void only_steps_with_an_action_and_no_check_are_listed_as_unchosen() {
    var nested = SagaDefinition.named("payment", 1, String.class).then(book).build();
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(book.at("guarded").guarded())
            .then(book.at("unchecked").unchecked())
            .then(book.at("external").external(ExternalApi.defaults()))
            .then(steps.sleep("pause", ofHours(1)))
            .forEach("lines", List::of, book)
            .forEach("guarded-lines", List::of, book.guarded())
            .nested("pay", nested, (call, card) -> card)
            .then(charge)
            .onEnd(this::book)
            .build();

    assertThat(new SagaProtocol<>(saga).unchosen())
        .containsExactly("order/lines", "order/pay/book", "order/charge", "order/@end");
    assertThat(new SagaProtocol<>(saga.guardedByDefault()).unchosen()).isEmpty();
  }
}
