package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scenarios of the resilience benchmark in virtual time, with the same defaults as {@link
 * HealthyServiceTest}. Ten threads serve 200 calls per second, and the trouble starts after 8 s.
 */
@Tag("integration")
class OverloadScenarioTest {
  private static final String CONFIG = "timeout=3s, attemptTimeout=1s";
  private static final double START = 8;
  private static final int SEEDS = 8;

  private record Call(double begun, double latency, boolean isCritical, boolean hasSucceeded) {}

  private static final class Run {
    private final List<Call> calls = new ArrayList<>();
    private final List<PolicyEvent.Type> events = new ArrayList<>();
    private final SimWorld world;
    private final PolicyRuntime runtime;
    private final double end;

    /**
     * Runs a scenario.
     *
     * @param before the load before and after the trouble, as a ratio of the capacity
     * @param slower by how much the trouble slows each call down
     */
    Run(
        SeededRandom random,
        String config,
        double lasts,
        double before,
        double during,
        int slower) {
      world = new SimWorld(random.nextLong());
      runtime = SimulatedGuard.runtime(world, config);
      runtime.context().events().subscribe(event -> events.add(event.type()));
      SimulatedGuard guard = SimulatedGuard.policy(world, runtime);
      end = START + lasts;
      long origin = world.nanos();
      WorkerPool pool =
          new WorkerPool(
              world,
              10,
              () ->
                  Duration.ofMillis(isTrouble((world.nanos() - origin) / 1e9) ? 50L * slower : 50)
                      .plusNanos(random.below(1_000_000)));
      for (double at = 0; at < end + 12; ) {
        double begun = at;
        boolean isCritical = random.chance(0.1);
        world.after(
            Duration.ofNanos((long) (at * 1e9)),
            () -> {
              var unused =
                  guard
                      .call(pool::call, isCritical ? Importance.CRITICAL : Importance.NORMAL, null)
                      .whenComplete((value, failure) -> {
                        double latency = (world.nanos() - origin) / 1e9 - begun;
                        calls.add(new Call(begun, latency, isCritical, failure == null));
                      });
            });
        double uniform = (random.nextLong() >>> 11) * 0x1.0p-53;
        at += -Math.log(1 - uniform) / (200 * (isTrouble(at) ? during : before));
      }
      world.advance(Duration.ofSeconds((long) end + 25));
    }

    private boolean isTrouble(double at) {
      return at >= START && at < end;
    }

    List<Call> between(double from, double to, Predicate<Call> which) {
      return calls.stream().filter(c -> c.begun >= from && c.begun < to && which.test(c)).toList();
    }

    double goodput(double perSecond) {
      return between(START, end, Call::hasSucceeded).size() / (perSecond * (end - START));
    }

    double successRate(double from, double to, Predicate<Call> which) {
      return (double) between(from, to, which.and(Call::hasSucceeded)).size()
          / between(from, to, which).size();
    }

    void assertRecoveredAfter(double seconds) {
      assertThat(successRate(end + seconds, end + seconds + 2, any -> true)).isGreaterThan(0.9);
      assertThat(successRate(end + 5, end + 12, any -> true)).isEqualTo(1);
      assertThat(runtime.status()).contains("breaker closed; 0 calls in flight, at most 1000;");
      assertThat(events)
          .startsWith(PolicyEvent.Type.SHEDDING_STARTED)
          .endsWith(PolicyEvent.Type.SHEDDING_STOPPED);
    }
  }

  @Test
  void under_three_times_its_capacity_a_service_stays_busy_and_serves_critical_calls() {
    Seeds.check(
        SEEDS,
        random -> {
          Run run = new Run(random, CONFIG, 10, 0.6, 3, 1);
          assertThat(run.goodput(200)).isGreaterThan(0.95);
          assertThat(run.successRate(START, run.end, Call::isCritical)).isGreaterThan(0.99);
          run.assertRecoveredAfter(0.5);
        });
  }

  /** Latency rises from 0.1 to 3 s within 3 s, as with a slower network, and no call queues. */
  @Test
  void a_service_that_only_becomes_slower_keeps_most_of_its_calls() {
    Seeds.check(
        SEEDS,
        random -> {
          SimWorld world = new SimWorld(random.nextLong());
          SimulatedGuard guard = SimulatedGuard.policy(world, "timeout=5s, attemptTimeout=5s");
          List<CompletableFuture<String>> slowed = new ArrayList<>();
          for (int millis = -10_000; millis < 30_000; millis += 10) {
            long latency = Math.clamp(100 + millis * 2_900L / 3_000, 100, 3_000);
            var response = new CompletableFuture<String>();
            world.after(
                Duration.ofMillis(latency).plusNanos(random.below(1_000_000)),
                () -> response.complete("found"));
            var call = guard.call(() -> response, Importance.NORMAL, null);
            if (millis >= 0) {
              slowed.add(call);
            }
            world.advance(Duration.ofMillis(10));
          }
          world.advance(Duration.ofSeconds(10));

          assertThat(served(slowed)).isGreaterThanOrEqualTo(slowed.size() * 3 / 4);
        });
  }

  /**
   * The first calls under a lowered limit are slow, because they queue behind abandoned calls or
   * behind those of other clients.
   */
  @ParameterizedTest
  @CsvSource({"1, 10, 500, 4, 5s, 0.9", "1, 10, 100, 8, 3s, 0.97", "3, 50, 400, 3, 3s, 0.97"})
  void an_overloaded_service_is_not_taken_for_one_that_became_slower(
      int clients, int threads, int workMillis, int overload, String timeout, double goodput) {
    double capacity = threads * 1_000.0 / workMillis;
    long served = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SimWorld world = new SimWorld(seed);
      SplittableRandom random = new SplittableRandom(seed);
      List<SimulatedGuard> guards =
          Stream.generate(() ->
                  SimulatedGuard.policy(
                      world, "timeout=%1$s, attemptTimeout=%1$s".formatted(timeout)))
              .limit(clients)
              .toList();
      WorkerPool pool =
          new WorkerPool(
              world,
              threads,
              () -> Duration.ofNanos((long) (workMillis * 1e6 * random.nextDouble(0.6, 1.4))));
      List<CompletableFuture<String>> overloaded = new ArrayList<>();
      for (double at = -15; at < 60; ) {
        var call = guards.get(random.nextInt(clients)).call(pool::call, Importance.NORMAL, null);
        if (at >= 0) {
          overloaded.add(call);
        }
        double gap = random.nextExponential() / (capacity * (at < 0 ? 0.6 : overload));
        world.advance(Duration.ofNanos((long) (gap * 1e9)));
        at += gap;
      }
      world.advance(Duration.ofSeconds(10));
      served += served(overloaded);
    }

    assertThat(served / (SEEDS * 60 * capacity))
        .as("goodput, seeds 1 to %d", SEEDS)
        .isGreaterThan(goodput);
  }

  private static long served(List<CompletableFuture<String>> calls) {
    return calls.stream().filter(call -> call.state() == Future.State.SUCCESS).count();
  }

  @Test
  void with_the_default_timeout_a_lasting_overload_ends_behind_a_short_queue() {
    Seeds.check(
        2,
        random -> {
          Run run = new Run(random, "", 40, 0.6, 3, 1);
          assertThat(run.goodput(200)).isGreaterThan(0.95);
          assertThat(run.between(START + 20, run.end, Call::hasSucceeded))
              .allMatch(call -> call.latency < 0.5);
          run.assertRecoveredAfter(0.5);
        });
  }

  @Test
  void a_server_limit_keeps_its_goodput_under_the_same_overload() {
    Seeds.check(
        SEEDS,
        random -> {
          SimWorld world = new SimWorld(random.nextLong());
          SimulatedGuard guard = SimulatedGuard.serverLimit(world);
          WorkerPool pool = new WorkerPool(world, 10, () -> Duration.ofMillis(50));
          List<CompletableFuture<String>> calls = new ArrayList<>();
          for (int i = 0; i < 6_000; i++) {
            world.after(
                Duration.ofMillis(random.below(10_000)),
                () -> calls.add(guard.call(pool::call, Importance.NORMAL, Duration.ofSeconds(1))));
          }
          world.advance(Duration.ofSeconds(12));
          assertThat(calls.stream().filter(call -> !call.isCompletedExceptionally()).count())
              .isGreaterThan(1_900);
        });
  }

  /** Only 200 calls can succeed, so a single run varies too much for the targets. */
  @Test
  void a_service_that_becomes_ten_times_slower_keeps_most_of_its_goodput() {
    DoubleSummaryStatistics goodput = new DoubleSummaryStatistics();
    DoubleSummaryStatistics critical = new DoubleSummaryStatistics();
    Seeds.check(
        SEEDS,
        random -> {
          Run run = new Run(random, CONFIG, 10, 0.6, 0.6, 10);
          goodput.accept(run.goodput(20));
          critical.accept(run.successRate(START, run.end, Call::isCritical));
          run.assertRecoveredAfter(2);
        });
    assertThat(goodput.getAverage()).isGreaterThan(0.75);
    assertThat(critical.getAverage()).isGreaterThan(0.65);
  }

  @Test
  void after_a_stall_calls_succeed_again_within_half_a_second() {
    Seeds.check(
        SEEDS, random -> new Run(random, CONFIG, 2, 0.7, 0.7, 40).assertRecoveredAfter(0.5));
  }
}
