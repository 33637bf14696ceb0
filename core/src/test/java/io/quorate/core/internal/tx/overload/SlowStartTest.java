package io.quorate.core.internal.tx.overload;

import static io.quorate.core.internal.tx.overload.Simulation.HANGS;
import static io.quorate.core.internal.tx.overload.Simulation.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.core.internal.tx.overload.SimulatedServer.Service;
import io.quorate.core.retry.Retry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule, and then whole batches in virtual time. */
class SlowStartTest {
  private final SlowStart.Evidence shared = new SlowStart.Evidence();
  private final Admission<Integer> step = new Admission<>(SlowStart.forActions(shared, nanos(30)));

  private static void answer(Admission<Integer> rule, int calls, double duration, double at) {
    for (int i = 0; i < calls; i++) {
      assertThat(rule.admit(i, false)).isTrue();
      rule.onKnown(i, nanos(duration), nanos(at));
    }
  }

  private void lose(int calls, double duration, double at) {
    for (int i = 0; i < calls; i++) {
      assertThat(step.admit(i, false)).isTrue();
      step.onUnknown(i, nanos(duration), nanos(at));
    }
  }

  private void fallBack() {
    answer(step, 1, 29, 30);
    lose(33, 30, 30);
  }

  /** Offers a range of retries, and returns those that need not wait. */
  private List<Integer> offerRetries(int from, int to) {
    return IntStream.range(from, to).filter(call -> step.admit(call, false)).boxed().toList();
  }

  private List<Integer> offerFresh(int from, int to) {
    return IntStream.range(from, to).filter(call -> step.admit(call, true)).boxed().toList();
  }

  /** Answers a range of calls, and returns how many waiting calls they admit in total. */
  private int admittedByAnswers(int from, int to, double duration) {
    int count = 0;
    for (int call = from; call < to; call++) {
      step.onKnown(call, nanos(duration), nanos(60));
      count += admitted().size();
    }
    return count;
  }

  private List<Integer> admitted() {
    return Stream.generate(step::admitNext).takeWhile(Objects::nonNull).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          32 more losses than answers | 10 | 29  | 42  | 30  | 30 | true
          one loss fewer              | 10 | 29  | 41  | 30  | 30 | false
          the answers have decayed    | 10 | 29  | 36  | 30  | 60 | true
          a client's own timeout      | 1  | 0.9 | 33  | 1   | 30 | true
          quick failures              | 1  | 0.9 | 500 | 0.9 | 30 | false
          no evidence of a queue      | 1  | 15  | 500 | 30  | 30 | false
          the evidence has faded      | 1  | 29  | 500 | 30  | 86 | false
          ignored interrupts          | 1  | 29  | 33  | 90  | 30 | true
          """)
  void a_step_falls_back_only_if_most_calls_are_lost_in_a_queue(
      String name, int answers, double took, int losses, double after, double at, boolean falls) {
    answer(step, answers, took, 30);
    answer(step, 1_000, 0.005, 30);
    lose(losses, after, at);

    assertThat(step.slowStart().isLimited()).as(name).isEqualTo(falls);
  }

  @Test
  void quick_answers_raise_the_limit_until_it_ends() {
    fallBack();
    assertThat(offerRetries(0, 14)).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);

    step.onKnown(0, nanos(2), nanos(32));
    assertThat(admitted()).containsExactly(8, 9);
    step.onKnown(1, nanos(9), nanos(39));
    assertThat(admitted()).containsExactly(10, 11);
    step.onKnown(2, nanos(20), nanos(50));
    assertThat(admitted()).containsExactly(12);
    step.onKnown(3, nanos(20), nanos(50));
    assertThat(admitted()).containsExactly(13);
    step.onUnknown(4, nanos(30), nanos(60));
    assertThat(step.slowStart().isLimited()).isTrue();
    step.onKnown(5, nanos(20), nanos(60));
    assertThat(step.slowStart().isLimited()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0.4, true", "29, false"})
  void another_step_is_evidence_only_if_its_answers_have_slowed(double usual, boolean falls) {
    var earlier = new Admission<Integer>(SlowStart.forActions(shared, nanos(30)));
    answer(earlier, 8, usual, 29);
    answer(earlier, 8, 29, 30);
    lose(32, 30, 30);

    assertThat(step.slowStart().isLimited()).isEqualTo(falls);
  }

  @Test
  void one_slow_answer_among_quick_ones_does_not_make_hanging_calls_an_overload() {
    answer(step, 20, 0.05, 20);
    answer(step, 1, 25, 25);
    answer(step, 5, 0.05, 30);
    lose(150, 30, 30);

    assertThat(step.slowStart().isLimited()).isFalse();
  }

  @Test
  void a_cache_hit_does_not_keep_the_limit_low() {
    fallBack();
    offerRetries(0, 1_000);

    for (int i = 0; i < 300; i++) {
      step.onKnown(i, nanos(i % 100 == 0 ? 0.02 : 10), nanos(40));
      assertThat(admitted()).hasSize(2);
    }
  }

  @Test
  void fresh_calls_have_eight_places_even_above_the_limit() {
    fallBack();
    offerRetries(0, 20);

    assertThat(offerFresh(100, 110)).hasSize(8);
    step.onDropped(0);
    assertThat(admitted()).isEmpty();
    step.onDropped(100);
    assertThat(admitted()).containsExactly(108);
  }

  @Test
  void fresh_calls_from_before_the_fallback_occupy_places() {
    offerFresh(100, 105);
    fallBack();
    offerRetries(0, 20);

    assertThat(offerFresh(105, 110)).containsExactly(105, 106, 107);
  }

  @Test
  void fresh_calls_are_admitted_before_older_retries() {
    fallBack();
    offerFresh(100, 108);
    offerRetries(0, 20);
    offerFresh(108, 111);

    step.onKnown(100, nanos(1), nanos(31));
    assertThat(admitted()).containsExactly(108, 109);
    step.onKnown(101, nanos(1), nanos(31));
    assertThat(admitted()).containsExactly(110, 0);
  }

  @Test
  void a_fresh_call_that_stops_waiting_is_not_admitted_again() {
    fallBack();
    offerFresh(100, 110);

    step.stopWaiting(108);
    step.onDropped(108);
    assertThat(admitted()).isEmpty();
    step.onDropped(100);
    assertThat(admitted()).containsExactly(109);
  }

  @Test
  void answers_from_above_the_limit_do_not_raise_it() {
    fallBack();
    offerRetries(0, 20);
    offerFresh(100, 108);

    assertThat(admittedByAnswers(100, 108, 1)).isZero();
  }

  @Test
  void losses_from_above_the_limit_cause_no_further_fallback() {
    fallBack();
    offerRetries(0, 20);
    admittedByAnswers(0, 2, 29);

    for (int call = 100; call < 200; call++) {
      assertThat(step.admit(call, true)).isTrue();
      step.onUnknown(call, nanos(30), nanos(60));
    }
    step.onDropped(2);
    assertThat(admitted()).containsExactly(12);
  }

  @Test
  void the_limit_falls_only_after_eight_slow_answers_in_a_row() {
    fallBack();
    offerRetries(0, 100);
    admittedByAnswers(0, 8, 1);

    assertThat(admittedByAnswers(8, 16, 20)).isEqualTo(8);
    assertThat(admittedByAnswers(16, 17, 1)).as("a quick answer ends the run").isEqualTo(2);
    assertThat(admittedByAnswers(17, 25, 20)).isEqualTo(8);
    assertThat(admittedByAnswers(25, 28, 20)).isZero();
  }

  @Test
  void at_the_minimum_limit_a_slow_answer_resets_the_baseline() {
    fallBack();
    offerRetries(0, 100);
    admittedByAnswers(0, 8, 1);
    admittedByAnswers(8, 16, 20);

    assertThat(admittedByAnswers(16, 24, 20)).as("the limit falls from 16 to 8").isZero();
    assertThat(admittedByAnswers(24, 25, 20)).as("it stays at 8").isOne();
    assertThat(admittedByAnswers(25, 26, 20)).as("20 s is now quick").isEqualTo(2);
  }

  @Test
  void a_participant_keeps_up_until_eight_answers_in_a_row_are_slow() {
    fallBack();
    offerRetries(0, 100);
    admittedByAnswers(0, 8, 1);

    admittedByAnswers(8, 15, 20);
    assertThat(step.slowStart().keepsUp(nanos(60))).isTrue();
    admittedByAnswers(15, 16, 20);
    assertThat(step.slowStart().keepsUp(nanos(60))).isFalse();
  }

  @Test
  void after_losses_only_a_recent_instant_verdict_shows_that_a_participant_keeps_up() {
    fallBack();
    lose(2, 30, 30);
    assertThat(step.slowStart().keepsUp(nanos(30))).isFalse();

    offerRetries(0, 20);
    offerFresh(100, 101);
    step.onKnown(100, nanos(0.005), nanos(31));

    assertThat(step.slowStart().keepsUp(nanos(60))).isTrue();
    assertThat(step.slowStart().keepsUp(nanos(61))).isFalse();
  }

  @Test
  void a_retry_that_is_made_fresh_passes_the_other_retries() {
    fallBack();
    offerRetries(0, 20);

    step.makeFresh(15);

    assertThat(admitted()).containsExactly(15);
  }

  @ParameterizedTest
  @CsvSource({"0, 109", "100, 119"})
  void only_cancellations_of_fresh_calls_let_the_newest_go_first(int firstCancelled, int next) {
    fallBack();
    offerRetries(0, 20);
    offerFresh(100, 109);

    IntStream.range(firstCancelled, firstCancelled + 5).forEach(call -> step.onCancelled(call, 0));
    offerFresh(109, 120);
    step.stopWaiting(108);
    step.onDropped(100);

    assertThat(admitted()).containsExactly(next);
  }

  @ParameterizedTest
  @CsvSource({"15, 59, true", "16, 59, false", "15, 60, false"})
  void a_participant_is_responsive_after_a_recent_quick_verdict(int took, int at, boolean is) {
    answer(step, 1, 0.1, 29);
    answer(step, 1, took, 30);

    assertThat(step.slowStart().isResponsive(nanos(at))).isEqualTo(is);
  }

  @ParameterizedTest
  @CsvSource({"31, 30, false", "32, 30, true", "500, 0.9, false"})
  void compensations_fall_back_without_evidence_of_a_queue(int lost, double after, boolean falls) {
    var compensations = SlowStart.forRepeats(nanos(30));

    IntStream.range(0, lost).forEach(call -> compensations.onUnknown(nanos(after), nanos(30)));

    assertThat(compensations.isLimited()).isEqualTo(falls);
  }

  record Workload(String name, int sagas, Service service, Consumer<SimulatedBatch> setUp) {
    SimulatedBatch run(boolean hasRule) {
      var batch = new SimulatedBatch(sagas, service);
      setUp.accept(batch);
      batch.run(hasRule);
      System.out.printf(
          Locale.ROOT,
          "seed %d, %s, slow start %b: %d undone in %.0f s%n",
          Simulation.SEED,
          name,
          hasRule,
          batch.undone,
          batch.seconds);
      return batch;
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Service takes(double seconds) {
    return (request, now, random) -> seconds;
  }

  private static Service upTo(double seconds) {
    return (request, now, random) -> random.nextDouble(seconds);
  }

  static Stream<Workload> limited() {
    Consumer<SimulatedBatch> twenty = batch -> batch.workers = 20;
    Service pauses = (request, now, random) -> request / 20 == 50 ? 12 : 0.4;
    return Stream.of(
        new Workload("50/s", 10_000, takes(0.4), twenty),
        new Workload("3 replicas", 10_000, takes(0.4), twenty.andThen(b -> b.replicas = 3)),
        new Workload("client timeout", 4_000, takes(0.4), twenty.andThen(b -> b.clientTimeout = 5)),
        new Workload("a pause of 12 s", 4_000, pauses, twenty),
        new Workload("200 arrivals/s", 6_000, takes(0.4), twenty.andThen(b -> b.rate = 200)),
        new Workload("drops", 8_000, takes(0.4), twenty.andThen(b -> b.dropsAbandoned = true)),
        new Workload(
            "a pool",
            5_000,
            takes(0.2),
            b -> {
              b.workers = 10;
              b.dropsAbandoned = true;
            }),
        new Workload("5/s", 600, takes(0.2), b -> b.workers = 1),
        new Workload("50 workers of 5 s", 1_000, takes(5), b -> b.workers = 50));
  }

  @ParameterizedTest
  @MethodSource("limited")
  void a_batch_that_overloads_its_participant_completes(Workload workload) {
    assertThat(workload.run(false).undone).isPositive();
    assertThat(workload.run(true).undone).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 256, 512, 700})
  void a_replica_that_gets_only_the_early_answers_falls_back_too(int burst) {
    var batch = new SimulatedBatch(10_000, takes(0.4));
    batch.workers = 20;
    batch.replicas = 3;
    batch.burst = burst;

    assertThat(batch.run(true).undone).isZero();
    assertThat(batch.seconds).isLessThan(2.3 * 200);
  }

  /**
   * Batches that collapse without a limit. Each comes with the number of sagas that were undone in
   * this simulation with one FIFO queue and a limit that only rises.
   */
  static Stream<Arguments> floods() {
    Consumer<SimulatedBatch> two = batch -> batch.workers = 2;
    Consumer<SimulatedBatch> twenty = batch -> batch.workers = 20;
    Retry late = Retry.exponential(Duration.ofSeconds(5), Duration.ofSeconds(5)).attempts(3);
    var backoff = two.andThen(b -> b.retry = late);
    var noKeys = two.andThen(b -> b.rate = 8).andThen(b -> b.retry = Retry.never());
    var outbox = twenty.andThen(b -> b.rate = 500).andThen(b -> b.clientTimeout = 10);
    var callers = twenty.andThen(b -> b.replicas = 3).andThen(b -> b.burst = 200 / 3);
    return Stream.of(
        arguments(new Workload("a backoff of 5 s", 600, takes(0.4), backoff), 0),
        arguments(new Workload("an API without keys", 2_000, takes(0.4), noKeys), 392),
        arguments(new Workload("an outbox, client timeout", 10_000, takes(0.4), outbox), 0),
        arguments(new Workload("200 callers on 3 replicas", 10_000, takes(0.4), callers), 0));
  }

  @ParameterizedTest
  @MethodSource("floods")
  void priority_for_fresh_calls_costs_at_most_one_percent_of_a_batch(
      Workload workload, int undoneWithFifo) {
    int undoneMax = undoneWithFifo + workload.sagas() / 100;

    assertThat(workload.run(false).undone).isGreaterThan(undoneMax);
    assertThat(workload.run(true).undone).isLessThanOrEqualTo(undoneMax);
  }

  static Stream<Workload> unlimited() {
    Service slowDies = (request, now, random) -> request < 50 ? 5 : HANGS;
    Service tailDies = (request, now, random) -> now > 40 ? HANGS : request % 20 == 0 ? 10 : 0.1;
    Service slows = (request, now, random) -> now < 20 ? 0.1 : 18;
    Service outage = (request, now, random) -> request / 400 == 3 ? HANGS : 20;
    Service dies = (request, now, random) -> request < 50 ? 0.4 : HANGS;
    return Stream.of(
        new Workload("20 s", 5_000, takes(20), b -> {}),
        new Workload("0 to 20 s", 5_000, upTo(20), b -> {}),
        new Workload("0 to 36 s", 3_000, upTo(36), b -> {}),
        new Workload("0 to 36 s, 50 arrivals/s", 3_000, upTo(36), b -> b.rate = 50),
        new Workload("from 0.1 to 18 s", 4_000, slows, b -> b.rate = 50),
        new Workload("400 hang", 3_000, outage, b -> b.rate = 20),
        new Workload("all but 50 slow calls hang", 2_000, slowDies, b -> {}),
        new Workload("an outage after a long tail", 6_000, tailDies, b -> b.rate = 50),
        new Workload("all but 50 hang", 2_000, dies, b -> {}));
  }

  @ParameterizedTest
  @MethodSource("unlimited")
  void a_participant_without_a_queue_is_not_slowed_down(Workload workload) {
    assertThat(workload.run(true).seconds).isLessThanOrEqualTo(1.1 * workload.run(false).seconds);
  }
}
