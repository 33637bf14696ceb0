package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.codec.Codec;
import io.quorate.testkit.crash.CrashPoints;
import io.quorate.testkit.crash.CrashReport;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Crash-point tests of waits, lists, conditions, requests and the final action. */
class LongRunningCrashTest extends LongRunning {

  private static CrashPoints points(SagaDefinition<String> saga) {
    return CrashPoints.of(saga.protocol(), saga.input().encode("lamp"));
  }

  private static void assertEnds(CrashPoints points, String... ends) {
    CrashReport report = points.exhaust();
    System.out.println(report);
    assertThat(report.ends()).containsKeys(ends).doesNotContainKeys("pending", "hazard");
  }

  @Tag("integration")
  @Test
  void signals_and_timers_on_both_sides_of_the_pivot() throws Exception {
    assertEnds(
        points(
            saga(1, hold, approval, steps.sleep("pause", FORTNIGHT), pay, approval.at("delivery"))),
        "done",
        "undone",
        "parked");
  }

  @Test
  @Tag("integration")
  void a_wait_beside_a_call_with_a_deadline() throws Exception {
    assertEnds(
        points(
            SagaDefinition.named("order", 1, String.class)
                .allOf(hold, approval.orElse("yes"))
                .then(steps.sleep("pause", FORTNIGHT))
                .deadline(Duration.ofDays(20))
                .build()),
        "done",
        "undone");
  }

  @Tag("integration")
  @Test
  void requests_of_every_kind() throws Exception {
    assertEnds(
        points(
            saga(
                1,
                steps
                    .request("hold", Long.class, (c, input) -> {}, (c, input, held) -> {})
                    .retry(THRICE.attempts(1)),
                steps.pivotRequest("pay", Long.class, (c, input) -> {}),
                steps.retriableRequest("ship", Long.class, (c, input) -> {}).retry(THRICE))),
        "done",
        "undone",
        "parked");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("integration")
  void items_conditions_and_the_final_action(Durability durability) {
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .forEach(
                "line",
                input -> List.of("a", "skip", "b"),
                hold.when((c, item) -> !item.equals("skip")))
            .durability(durability)
            .onEnd(
                steps
                    .retriable(
                        "mail",
                        (c, input) -> calls.add(c.undoReason().isPresent() ? "undone" : "done"))
                    .retry(THRICE))
            .build();
    Runnable mailMatchesEffects =
        () -> {
          int held = Collections.frequency(calls, "hold") - Collections.frequency(calls, "release");
          assertThat(calls).doesNotContain(held == 2 ? "undone" : "done");
        };

    assertEnds(points(saga).performing(calls::clear, mailMatchesEffects), "done", "undone");
  }

  @Test
  void step_code_receives_the_given_values() throws Exception {
    var amount = steps.await("amount", Long.class, FORTNIGHT);
    var charge = steps.request("charge", Long.class, (c, input) -> {}, (c, input, done) -> {});
    var sum =
        steps.pivot("sum", (c, input) -> calls.add("" + (c.result(amount) + c.result(charge))));
    CrashPoints points =
        points(saga(1, amount, charge, sum)).faultsMax(1).performing(() -> {}, () -> {});
    assertThatThrownBy(points::exhaust).hasMessageContaining("CrashPoints.receiving");

    assertEnds(
        points
            .receiving("amount", Codec.longs().encode(40L))
            .receiving("charge", Codec.longs().encode(2L)),
        "done",
        "undone");

    assertThat(calls).containsOnly("42");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("integration")
  void parallel_items_of_a_computed_list(Durability durability) {
    assertEnds(
        points(
                SagaDefinition.named("order", 1, String.class)
                    .forEachComputed(
                        "line", (c, input) -> List.of("a", "b", "c"), hold.parallelism(2))
                    .then(pay)
                    .durability(durability)
                    .build())
            .faultsMax(1),
        "done",
        "undone");
  }

  @Test
  void a_choice_whose_winner_selects_the_next_step() {
    var expired = steps.sleepFor("expired", (c, input) -> Duration.ofDays(input.length()));
    var decision = steps.firstOf("decision", approval, expired);
    var note = steps.pivot("note", (c, input) -> calls.add(c.result(decision).name()));
    Set<String> winners = new HashSet<>();
    Runnable oneWinner =
        () -> {
          assertThat(Set.copyOf(calls)).hasSizeLessThan(2);
          winners.addAll(calls);
        };
    assertEnds(
        points(saga(1, decision, note))
            .performing(calls::clear, oneWinner)
            .receiving("decision", decision.codec().encode(Winner.of(approval, "yes"))),
        "done");
    assertThat(winners).containsOnly("approval", "expired");
  }
}
