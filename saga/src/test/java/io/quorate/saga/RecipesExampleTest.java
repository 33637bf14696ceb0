package io.quorate.saga;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.ZoneOffset.UTC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.machine.RequestRefusedException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs three examples from the guides to long-running sagas and recipes: waiting for the first of
 * several signals, a scheduled saga, and a child saga.
 */
class RecipesExampleTest {
  private final Steps<String> steps = Step.on(String.class);
  private final List<Object> results = new ArrayList<>();
  private final TxId id = new TxId("order/4711");
  private final TxId childId = new TxId("order/4711/shipment");

  // #region saga-choice
  Step<String, String> accept = steps.await("accept", String.class);
  Step<String, String> decline = steps.await("decline", String.class);
  Step<String, Winner> answer =
      steps.firstOf("answer", accept, decline, steps.sleep("expire", ofDays(7)));
  // #endregion

  private final SagaDefinition<String> offer =
      SagaDefinition.named("offer", 1, String.class)
          .then(answer)
          .onEnd((call, input) -> results.add(call.result(answer).name()))
          .build();

  private final SagaDefinition<String> report =
      SagaDefinition.named("report", 1, String.class)
          .then(steps.sleepUntil("morning", (call, day) -> Instant.parse(day + "T06:00:00Z")))
          .then(steps.pivot("send", (call, day) -> results.add(day)))
          .build();

  private final Step<String, String> pickup = steps.await("pickup", String.class, ofDays(2));

  // #region saga-child
  Step<String, Boolean> shipped = steps.await("shipped", Boolean.class);
  SagaDefinition<String> child =
      SagaDefinition.named("shipment", 1, String.class)
          .unchecked()
          .then(pickup)
          .onEnd((call, parent) ->
              sagas().signal(new TxId(parent), shipped, call.undoReason().isEmpty()))
          .build();
  Step.Work<String> startChild =
      (call, order) -> sagas().start(child, new TxId(call.tx() + "/shipment"), call.tx().value());
  Step<String, Void> ship = steps.pivot("ship", startChild).unchecked();
  // #endregion

  private final SagaDefinition<String> parent =
      SagaDefinition.named("order", 1, String.class)
          .then(ship)
          .then(shipped)
          .onEnd(
              steps
                  .retriable("note", (call, order) -> results.add(call.result(shipped)))
                  .unchecked())
          .build();

  private final TestSagas test =
      TestSagas.open(offer, report, child.guardedByDefault(), parent.guardedByDefault());

  private SagaCoordinator sagas() {
    return test.coordinator();
  }

  @AfterEach
  void close() {
    test.close();
  }

  @Test
  void the_first_signal_wins_and_a_later_one_is_rejected() {
    test.run(offer, id, "sofa");
    sagas().signal(id, answer, Winner.of(accept, "Ann"));

    assertThatThrownBy(() -> sagas().signal(id, answer, Winner.of(decline, "Ann")))
        .isInstanceOf(RequestRefusedException.class);
    assertThat(results).containsExactly("accept");
  }

  @Test
  void the_timer_wins_if_no_signal_arrives() {
    test.run(offer, id, "sofa");
    test.advance(ofDays(7));

    assertThat(results).containsExactly("expire");
    assertThat(test.outcome(id)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void an_hourly_trigger_sends_one_report_per_day() throws LogFullException {
    for (int hour = 0; hour < 53; hour++) {
      Instant now = test.now();
      // #region saga-schedule
      String day = LocalDate.ofInstant(now, UTC).toString();
      sagas().start(report, new TxId("report/" + day), day);
      // #endregion
      test.advance(ofHours(1));
    }

    assertThat(results).containsExactly("2026-01-01", "2026-01-02");
  }

  @Test
  void a_parent_continues_when_its_child_is_done() {
    assertThat(test.run(parent, id, "sofa")).isInstanceOf(Outcome.Pending.class);

    assertThat(test.signal(childId, pickup, "van")).isInstanceOf(Outcome.Done.class);
    assertThat(results).containsExactly(true);
  }

  @Test
  void a_parent_waits_for_a_child_whose_timer_an_operator_has_extended() {
    test.run(parent, id, "sofa");
    sagas().operator().moveTimer(childId, "pickup", test.now().plus(ofDays(30)), "ann", "strike");
    test.advance(ofDays(20));

    assertThat(test.signal(childId, pickup, "van")).isInstanceOf(Outcome.Done.class);
    assertThat(test.outcome(id)).isInstanceOf(Outcome.Done.class);
    assertThat(results).containsExactly(true);
  }

  @Test
  void a_parent_cannot_be_cancelled_and_learns_that_its_child_was_undone() {
    test.run(parent, id, "sofa");
    sagas().cancel(id, "too late").join();
    test.advance(ofDays(2));

    assertThat(test.outcome(childId)).isInstanceOf(Outcome.Undone.class);
    assertThat(test.outcome(id)).isInstanceOf(Outcome.Done.class);
    assertThat(results).containsExactly(false);
  }
}
