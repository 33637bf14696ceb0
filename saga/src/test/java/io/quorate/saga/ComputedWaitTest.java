package io.quorate.saga;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.machine.RequestRefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Waits whose end is computed, and choices between waits, on the test's clock. */
class ComputedWaitTest extends LongRunning {
  record Offer(long cents) {}

  private final Step<String, Offer> accepted = steps.await("accepted", Offer.class);
  private final Step<String, String> declined = steps.await("declined", String.class);
  private final Step<String, Void> expired = steps.sleep("expired", Duration.ofDays(3));
  private final Step<String, Winner> decision =
      steps.firstOf("decision", accepted, declined, steps.sleep("later", FORTNIGHT), expired);

  private TestSagas run(SagaDefinition<String> saga, String input) {
    TestSagas sagas = opened(TestSagas.open(saga));
    sagas.run(saga, ID, input);
    return sagas;
  }

  private static Winner winner(TestSagas sagas, Step<String, Winner> step) {
    return ((Outcome.Done<SagaResults>) sagas.outcome(ID)).value().of(step).orElseThrow();
  }

  @Test
  void a_timer_fires_at_the_date_in_an_earlier_result() {
    TestSagas sagas =
        run(
            saga(
                1,
                approval,
                steps.sleepUntil("launch", (c, input) -> Instant.parse(c.result(approval))),
                pay),
            "lamp");
    sagas.signal(ID, approval, "2026-01-11T00:00:00Z");
    sagas.advance(Duration.ofDays(10).minusNanos(1));
    assertThat(calls).isEmpty();
    sagas.advance(Duration.ofNanos(1));
    assertThat(calls).containsExactly("pay");
  }

  @Test
  void a_time_in_the_past_ends_a_wait_immediately() {
    TestSagas sagas =
        run(
            saga(
                1,
                steps.sleepUntil("launch", (c, input) -> Instant.MIN),
                hold,
                steps.awaitFor("reply", String.class, (c, input) -> Duration.ofDays(-1))),
            "lamp");
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(calls).containsExactly("hold", "release");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no date", "2046-01-01T00:00:00Z"})
  void an_invalid_time_parks_the_step_which_still_takes_its_signal(String date) {
    var reply = steps.awaitUntil("reply", String.class, (c, input) -> Instant.parse(input));
    TestSagas sagas = run(saga(1, hold, reply, pay), date);
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class).asString().contains(date);
    assertThat(sagas.signal(ID, reply, "yes")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void each_item_computes_its_own_timer() {
    TestSagas sagas =
        run(
            SagaDefinition.named("order", 1, String.class)
                .forEach(
                    "day",
                    input -> List.of("P5D", "P2D"),
                    steps.sleepFor("wait", (c, item) -> Duration.parse(item)).parallelism(2))
                .then(pay)
                .build(),
            "lamp");
    sagas.advance(Duration.ofDays(4));
    assertThat(calls).isEmpty();
    sagas.advance(Duration.ofDays(1));
    assertThat(calls).containsExactly("pay");
  }

  @Test
  void the_first_signal_wins_and_only_it_can_be_repeated() {
    TestSagas sagas = run(saga(1, decision), "lamp");
    sagas.signal(ID, decision, Winner.of(accepted, new Offer(5)));
    sagas.signal(ID, decision, Winner.of(accepted, new Offer(5)));
    assertThatThrownBy(() -> sagas.signal(ID, decision, Winner.of(declined, "no")))
        .isInstanceOf(RequestRefusedException.class);
    assertThat(winner(sagas, decision).valueOf(accepted)).contains(new Offer(5));
    assertThat(winner(sagas, decision).valueOf(declined)).isEmpty();
  }

  @Test
  void the_earliest_timer_wins_without_a_signal() {
    TestSagas sagas = run(saga(1, decision), "lamp");
    sagas.advance(Duration.ofDays(3));
    assertThat(winner(sagas, decision).is(expired)).isTrue();
    assertThatThrownBy(() -> sagas.signal(ID, decision, Winner.of(declined, "no")))
        .hasMessageContaining("timed out");
  }

  @Test
  void an_expiring_signal_wins_with_its_default_and_otherwise_times_the_choice_out() {
    var lenient = steps.firstOf("decision", declined, approval.orElse("by default"));
    TestSagas first = run(saga(1, lenient), "lamp");
    TestSagas second = run(saga(1, steps.firstOf("decision", declined, approval)), "lamp");
    first.advance(FORTNIGHT);
    second.advance(FORTNIGHT);
    assertThat(winner(first, lenient).valueOf(approval)).contains("by default");
    assertThat(second.outcome(ID)).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void an_operator_names_the_option_in_json() {
    TestSagas sagas = run(saga(1, decision), "lamp");
    Consumer<String> send =
        json ->
            sagas
                .coordinator()
                .operator()
                .signal(ID, "decision", json.getBytes(UTF_8), "support", "call");
    for (String invalid : List.of("no", "{\"other\": 1}", "{\"accepted\": 1}")) {
      assertThatThrownBy(() -> send.accept(invalid)).isInstanceOf(RequestRefusedException.class);
    }
    send.accept("{ \"declined\": \"太贵}\" }");
    assertThat(winner(sagas, decision).valueOf(declined)).contains("太贵}");
  }

  @Test
  void only_distinct_plain_waits_are_options() {
    for (Step<String, ?> invalid :
        List.of(hold, accepted, decision, expired.when((c, input) -> true))) {
      assertThatThrownBy(() -> steps.firstOf("other", accepted, invalid))
          .hasMessageContaining("option " + invalid.name());
    }
  }

  @Test
  void an_operator_extends_a_date_that_has_parked_the_saga() {
    var reply = steps.awaitUntil("reply", String.class, (c, input) -> Instant.EPOCH);
    TestSagas sagas = run(saga(1, pay, reply), "lamp");
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class);
    sagas
        .coordinator()
        .operator()
        .moveTimer(ID, "reply", sagas.now().plus(FORTNIGHT), "support", "extension");
    assertThat(sagas.signal(ID, reply, "yes")).isInstanceOf(Outcome.Done.class);
  }
}
