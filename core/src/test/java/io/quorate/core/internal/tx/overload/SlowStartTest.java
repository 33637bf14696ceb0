package io.quorate.core.internal.tx.overload;

import static io.quorate.core.internal.tx.overload.SimulatedBatch.HANGS;
import static io.quorate.core.internal.tx.overload.SimulatedBatch.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each rule, and then whole batches in virtual time. */
class SlowStartTest {
  private final SlowStart.Evidence shared = new SlowStart.Evidence();
  private final SlowStart<Integer> step = new SlowStart<>(shared, nanos(30));

  private static void answer(SlowStart<Integer> rule, int calls, double duration, double at) {
    for (int i = 0; i < calls; i++) {
      assertThat(rule.admit(i)).isTrue();
      rule.onKnown(nanos(duration), nanos(at));
    }
  }

  private void lose(int calls, double duration, double at) {
    for (int i = 0; i < calls; i++) {
      assertThat(step.admit(i)).isTrue();
      step.onUnknown(nanos(duration), nanos(at));
    }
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

    assertThat(step.isLimited()).as(name).isEqualTo(falls);
  }

  @Test
  void quick_answers_raise_the_limit_until_it_ends() {
    answer(step, 1, 29, 30);
    lose(33, 30, 30);
    assertThat(IntStream.range(0, 14).filter(step::admit)).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);

    step.onKnown(nanos(2), nanos(32));
    assertThat(admitted()).containsExactly(8, 9);
    step.onKnown(nanos(9), nanos(39));
    assertThat(admitted()).containsExactly(10, 11);
    step.onKnown(nanos(20), nanos(50));
    assertThat(admitted()).containsExactly(12);
    step.onKnown(nanos(20), nanos(50));
    assertThat(admitted()).containsExactly(13);
    step.onUnknown(nanos(30), nanos(60));
    assertThat(step.isLimited()).isTrue();
    step.onKnown(nanos(20), nanos(60));
    assertThat(step.isLimited()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0.4, true", "29, false"})
  void another_step_is_evidence_only_if_its_answers_have_slowed(double usual, boolean falls) {
    var earlier = new SlowStart<Integer>(shared, nanos(30));
    answer(earlier, 8, usual, 29);
    answer(earlier, 8, 29, 30);
    lose(32, 30, 30);

    assertThat(step.isLimited()).isEqualTo(falls);
  }

  @Test
  void one_slow_answer_among_quick_ones_does_not_make_hanging_calls_an_overload() {
    answer(step, 20, 0.05, 20);
    answer(step, 1, 25, 25);
    answer(step, 5, 0.05, 30);
    lose(150, 30, 30);

    assertThat(step.isLimited()).isFalse();
  }

  @Test
  void a_cache_hit_does_not_keep_the_limit_low() {
    answer(step, 1, 29, 30);
    lose(33, 30, 30);
    IntStream.range(0, 1_000).forEach(step::admit);

    for (int i = 0; i < 300; i++) {
      step.onKnown(nanos(i % 100 == 0 ? 0.02 : 10), nanos(40));
      assertThat(admitted()).hasSize(2);
    }
  }

  record Workload(
      String name, int sagas, SimulatedBatch.Service service, Consumer<SimulatedBatch> setUp) {
    SimulatedBatch run(boolean hasRule) {
      var batch = new SimulatedBatch(sagas, service);
      setUp.accept(batch);
      batch.run(hasRule);
      System.out.printf(
          Locale.ROOT,
          "seed %d, %s, slow start %b: %d undone in %.0f s%n",
          SimulatedBatch.SEED,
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

  private static SimulatedBatch.Service takes(double seconds) {
    return (request, now, random) -> seconds;
  }

  private static SimulatedBatch.Service upTo(double seconds) {
    return (request, now, random) -> random.nextDouble(seconds);
  }

  static Stream<Workload> limited() {
    Consumer<SimulatedBatch> twenty = batch -> batch.workers = 20;
    SimulatedBatch.Service pauses = (request, now, random) -> request / 20 == 50 ? 12 : 0.4;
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

  static Stream<Workload> unlimited() {
    SimulatedBatch.Service slowDies = (request, now, random) -> request < 50 ? 5 : HANGS;
    SimulatedBatch.Service tailDies =
        (request, now, random) -> now > 40 ? HANGS : request % 20 == 0 ? 10 : 0.1;
    SimulatedBatch.Service slows = (request, now, random) -> now < 20 ? 0.1 : 18;
    SimulatedBatch.Service outage = (request, now, random) -> request / 400 == 3 ? HANGS : 20;
    SimulatedBatch.Service dies = (request, now, random) -> request < 50 ? 0.4 : HANGS;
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
