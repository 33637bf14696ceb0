package io.quorate.playground.overload;

import static io.quorate.resilience.SimulatedPolicy.BreakerState.CLOSED;
import static io.quorate.resilience.SimulatedPolicy.BreakerState.HALF_OPEN;
import static io.quorate.resilience.SimulatedPolicy.BreakerState.OPEN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.playground.run.Run;
import io.quorate.playground.run.Story;
import io.quorate.resilience.SimulatedPolicy;
import io.quorate.resilience.SimulatedPolicy.BreakerState;
import io.quorate.testsupport.Scaled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks each stage of the stories against its narration, also with other seeds. */
final class OverloadStoriesTest {

  /**
   * A part of a run.
   *
   * @param breaker the states that the breaker went through
   * @param policy as it is at the end
   */
  private record Period(List<Sample> samples, List<BreakerState> breaker, SimulatedPolicy policy) {
    Period afterSeconds(int seconds) {
      return new Period(
          samples.subList(seconds * 1000 / Sample.MILLIS, samples.size()), breaker, policy);
    }

    double perSecond(ToIntFunction<Sample> count) {
      return samples.stream().mapToInt(count).map(Sample::perSecond).average().orElseThrow();
    }

    double succeeded() {
      return perSecond(s -> s.succeeded);
    }

    double load() {
      return perSecond(s -> s.firstAttempts + s.retries);
    }

    int queued() {
      return samples.getLast().queued;
    }

    void assertHealthy() {
      assertThat(succeeded()).isBetween(95.0, 110.0);
      assertThat(perSecond(s -> s.timedOut + s.rejected + s.retries)).isZero();
      assertThat(queued()).isZero();
    }

    void assertStorm() {
      assertThat(succeeded()).isZero();
      assertThat(load()).isBetween(285.0, 315.0);
    }
  }

  private static Period play(Run run, int from, int to) {
    Overload overload = new Overload(run.seed());
    run.steps().subList(0, from).forEach(overload::apply);
    int earlier = overload.samples().size();
    List<BreakerState> states = new ArrayList<>();
    for (String step : run.steps().subList(from, to)) {
      overload.apply(step);
      if (states.isEmpty() || states.getLast() != overload.policy().breakerState()) {
        states.add(overload.policy().breakerState());
      }
    }
    return new Period(
        overload.samples().stream().skip(earlier).toList(), states, overload.policy());
  }

  private static Period stage(String storyId, String stageId) {
    Story story = requireNonNull(OverloadStories.all().get(storyId)).get();
    List<Story.Stage> stages = story.stages();
    int index = stages.stream().map(Story.Stage::id).toList().indexOf(stageId);
    return play(story.run(), index == 0 ? 0 : stages.get(index - 1).end(), stages.get(index).end());
  }

  private static Period freePlay(int seed, String actions) {
    Run run = Run.parse(String.valueOf(seed), actions, action -> action);
    return play(run, 0, run.steps().size());
  }

  @Test
  void retries_keep_a_service_down_until_they_are_switched_off() {
    stage("retry-storm", "healthy").assertHealthy();
    stage("retry-storm", "slow").afterSeconds(2).assertStorm();

    Period metastable = stage("retry-storm", "metastable");
    metastable.assertStorm();
    assertThat(metastable.perSecond(s -> s.wasted)).isBetween(195.0, 205.0);
    assertThat(metastable.samples()).allMatch(s -> s.queued > Service.QUEUE_MAX - 10);

    stage("retry-storm", "recovery").afterSeconds(4).assertHealthy();
  }

  @ParameterizedTest
  @ValueSource(strings = {"retry-budget", "circuit-breaker", "adaptive-limit"})
  void each_remedy_ends_the_same_outage(String story) {
    stage(story, "outage").afterSeconds(3).assertStorm();
    stage(story, "recovery").afterSeconds(3).assertHealthy();
  }

  @Test
  void the_budget_limits_retries_to_a_fifth_of_the_calls() {
    Period remedy = stage("retry-budget", "remedy").afterSeconds(1);

    assertThat(remedy.perSecond(s -> s.retries)).isBetween(18.0, 22.0);
    assertThat(remedy.queued()).isLessThan(300);
    assertThat(remedy.succeeded()).isZero();
    assertThat(stage("retry-budget", "recovery").policy().savedRetries()).isEqualTo(10);
  }

  @Test
  void with_a_budget_calls_fail_until_the_fault_has_ended_and_the_queue_has_drained() {
    Period slow = stage("retry-budget", "slow").afterSeconds(1);

    assertThat(slow.load()).isBetween(115.0, 125.0);
    assertThat(slow.succeeded()).isZero();
    assertThat(slow.queued()).isGreaterThan(Service.QUEUE_MAX - 10);
    stage("retry-budget", "healthy").afterSeconds(5).assertHealthy();
  }

  @Test
  void the_breaker_closes_after_its_second_round_of_probes() {
    Period remedy = stage("circuit-breaker", "remedy");

    assertThat(remedy.breaker()).containsExactly(CLOSED, OPEN, HALF_OPEN, OPEN);
    assertThat(remedy.afterSeconds(1).load()).isEqualTo(3);
    assertThat(stage("circuit-breaker", "recovery").breaker())
        .containsOnlyOnce(OPEN)
        .endsWith(CLOSED);
  }

  @Test
  void the_breaker_opens_and_closes_repeatedly_while_the_service_is_slow() {
    Period slow = stage("circuit-breaker", "slow");

    assertThat(slow.breaker()).containsSubsequence(OPEN, CLOSED, OPEN, CLOSED, OPEN);
    assertThat(slow.succeeded()).isBetween(5.0, 19.0);
    assertThat(slow.samples()).allMatch(s -> s.queued < Service.QUEUE_MAX / 2);
    assertThat(stage("circuit-breaker", "healthy").breaker())
        .containsOnlyOnce(OPEN)
        .endsWith(CLOSED);
    stage("circuit-breaker", "healthy").afterSeconds(1).assertHealthy();
  }

  @Test
  void the_limit_stays_at_its_minimum_until_the_queue_has_drained() {
    assertThat(stage("adaptive-limit", "remedy").policy().limit()).isEqualTo(4);
    assertThat(stage("adaptive-limit", "recovery").policy().limit()).isEqualTo(1000);
  }

  @Test
  void the_limit_uses_the_whole_capacity_of_a_slow_service() {
    Period slow = stage("adaptive-limit", "slow").afterSeconds(2);

    assertThat(slow.policy().limit()).isBetween(13, 15);
    assertThat(slow.succeeded()).isBetween(47.0, 52.0);
    assertThat(slow.samples()).allMatch(s -> s.timedOut == 0 && s.queued < 10);
    stage("adaptive-limit", "healthy").afterSeconds(1).assertHealthy();
  }

  static IntStream otherSeeds() {
    return IntStream.of(0, 999_999_999, 2, 3, 77).limit(Scaled.count(2, 5));
  }

  @Tag("scaled")
  @ParameterizedTest
  @MethodSource("otherSeeds")
  void with_other_seeds_either_fault_causes_a_storm_unless_a_remedy_is_on(int seed) {
    for (String fault : List.of("t20.s.t50.s.t230", "t20.u.t50.u.t230")) {
      freePlay(seed, fault).afterSeconds(20).assertStorm();
      for (String remedies : List.of("r.", "b.", "c.", "l.", "b.c.l.")) {
        freePlay(seed, remedies + fault).afterSeconds(20).assertHealthy();
      }
    }
  }

  @Test
  void together_with_the_limit_the_breaker_stays_closed_for_a_slow_service() {
    Period run = freePlay(1, "b.c.l.t30.s.t100");

    assertThat(run.breaker()).containsExactly(CLOSED);
    assertThat(run.afterSeconds(6).succeeded()).isBetween(47.0, 52.0);
  }

  @Test
  void remedies_that_are_switched_off_with_attempts_in_flight_have_no_further_effect() {
    Period run = freePlay(1, "s.t30.b.c.l.t4.b.c.l.t66");

    assertThat(run.breaker()).containsExactly(CLOSED);
    run.afterSeconds(5).assertStorm();
  }
}
