package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.testkit.sim.SimTransactionLog;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callers receive the reason for a rollback without the error, which operators still see. */
@Timeout(120)
final class CallerReasonsTest {
  private static final TxId ID = new TxId("trip/1");
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String ERROR = "duplicate key (email)=(bob@example.com)";

  private final FakeResource hotel = FakeResource.named("hotel", 80);
  private TccCoordinator tcc;

  @BeforeEach
  void open() throws Exception {
    hotel.refuses(new SQLException(ERROR));
    tcc = TccCoordinator.open(SimTransactionLog.on(InstantSource.system()), hotel.participant());
  }

  @AfterEach
  void close() {
    tcc.close();
  }

  private Outcome<Long> run(TccWork<Long> work) throws Exception {
    return tcc.run(ID, LONG, Codec.of(Long.class), work);
  }

  private void assertOnlyOperatorsSeeTheError(Outcome<?> outcome, String reason) {
    assertThat(outcome).isEqualTo(new Outcome.Undone<>(ID, reason));
    assertThat(tcc.outcome(ID)).get().isEqualTo(outcome);
    assertThat(tcc.operator().show(ID)).get().asString().contains(ERROR);
  }

  @Test
  void every_way_to_run_a_transaction_omits_the_error_of_a_try() throws Exception {
    Outcome<?> first = tcc.runHere(ID, LONG, hotel.with("room"));

    assertOnlyOperatorsSeeTheError(first, "hotel has no known outcome after 3 attempts");
    assertThat(tcc.run(ID, LONG, hotel.with("room"))).isEqualTo(first);
    assertThat(tcc.runAsync(ID, LONG, hotel.with("room")).get()).isEqualTo(first);
  }

  @Test
  void an_exception_from_the_work_is_reported_by_its_class() throws Exception {
    Outcome<?> outcome =
        run(tx -> {
          throw new SQLException(ERROR);
        });

    assertOnlyOperatorsSeeTheError(outcome, "cancelled: java.sql.SQLException");
  }

  @Test
  void the_refusals_that_the_work_catches_quote_no_error() throws Exception {
    List<Refusal> caught = new ArrayList<>();

    Outcome<?> outcome =
        run(tx -> {
          for (String name : List.of("single", "double")) {
            caught.add(
                catchThrowableOfType(Refusal.class, () -> tx.reserve(hotel.with("room").as(name))));
          }
          return 0L;
        });

    assertOnlyOperatorsSeeTheError(outcome, "single has no known outcome after 3 attempts");
    assertThat(caught.getFirst().reason()).isEqualTo("single has no known outcome");
    assertThat(caught.getLast().reason()).doesNotContain(ERROR);
  }

  @Test
  void the_error_of_a_nested_scope_does_not_reach_the_outcome() throws Exception {
    assertThat(run(tx -> tx.scope("extra", extra -> extra.reserve(hotel.with("room")))))
        .isEqualTo(new Outcome.Undone<>(ID, "cancelled: extra/hotel has no known outcome"));
  }

  @Test
  void a_refusal_keeps_its_text() throws Exception {
    hotel.refuses(new Refusal("full: try another date"));

    assertThat(tcc.run(ID, LONG, hotel.with("room")))
        .isEqualTo(new Outcome.Undone<>(ID, "hotel refused: full: try another date"));
  }
}
