package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.seed.SeededRandom;
import io.quorate.testkit.seed.Seeds;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With default settings, no call to a healthy service is rejected. Each seed draws a service with
 * latencies between 1 ms and 5 s, with or without a thread pool, and traffic of bursts, steady
 * phases and idle periods. One call hangs, and up to 5 % of the callers have short deadlines.
 */
@Tag("integration")
class HealthyServiceTest {
  private static final double LATENCY_MIN = 0.001;
  private static final double LATENCY_MAX = 5;
  private static final int BURST_MAX = 500;

  @Test
  void no_call_is_rejected() {
    check(20);
  }

  @Test
  @Tag("long")
  void no_call_is_rejected_with_a_thousand_seeds() {
    check(1_000);
  }

  private static void check(int seeds) {
    long[] calls = new long[2];
    Seeds.check(
        seeds,
        random -> {
          long seed = random.nextLong();
          calls[0] += new Run(seed, world -> SimulatedGuard.policy(world, "")).check("policy");
          calls[1] += new Run(seed, SimulatedGuard::serverLimit).check("server limit");
        });
    System.out.printf(
        "%d seeds: 0 of %d calls rejected by the policy, 0 of %d by the server limit%n",
        seeds, calls[0], calls[1]);
  }

  private static final class Run {
    private final SimWorld world;
    private final SeededRandom random;
    private final SimulatedGuard guard;
    private final double impatient;
    private final int outlier;
    private final boolean hasPriorities;
    private final boolean hasPool;
    private final WorkerPool pool;
    private final int threads;
    private DoubleSupplier latency;
    private double slowest;
    private int calls;
    private int ended;
    private int rejected;

    Run(long seed, Function<SimWorld, SimulatedGuard> guards) {
      world = new SimWorld(seed);
      random = new SeededRandom(seed);
      guard = guards.apply(world);
      impatient = random.chance(0.5) ? 0.05 * uniform() : 0;
      outlier = random.below(600);
      hasPriorities = random.chance(0.3);
      hasPool = random.chance(0.4);
      chooseLatency();
      // Enough threads to serve the largest burst within the longest latency.
      int rounds = Math.max(1, (int) (LATENCY_MAX / slowest));
      threads =
          hasPool ? Math.ceilDiv(BURST_MAX, random.between(1, Math.min(rounds, 100))) : 10_000;
      pool = new WorkerPool(world, threads, () -> seconds(latency.getAsDouble()));
    }

    private double uniform() {
      return (random.nextLong() >>> 11) * 0x1.0p-53;
    }

    private double logUniform(double min, double max) {
      return min * Math.pow(max / min, uniform());
    }

    private static Duration seconds(double seconds) {
      return Duration.ofNanos((long) (seconds * 1e9));
    }

    private void chooseLatency() {
      double high = random.chance(0.15) ? LATENCY_MAX : logUniform(LATENCY_MIN, LATENCY_MAX);
      double low = logUniform(LATENCY_MIN, high);
      double slowRatio = uniform();
      slowest = high;
      latency =
          switch (random.below(5)) {
            case 0 -> () -> high;
            case 1 -> () -> high * (1 - 0.2 * uniform());
            case 2 -> () -> low + (high - low) * uniform();
            case 3 -> () -> logUniform(low, high);
            default -> () -> random.chance(slowRatio) ? high : low;
          };
    }

    /** Returns the number of calls. */
    int check(String name) {
      for (int phase = 0; phase < 8; phase++) {
        switch (random.below(5)) {
          case 0, 1 -> burst();
          case 2 -> steady();
          case 3 -> world.advance(seconds(logUniform(0.1, 3_600)));
          default -> {
            if (!hasPool) {
              chooseLatency();
            }
            steady();
          }
        }
      }
      burst();
      world.advance(Duration.ofSeconds(11));
      assertThat(rejected).as("calls of %d that the %s rejected", calls, name).isZero();
      assertThat(ended).isEqualTo(calls);
      return calls;
    }

    /** Bursts overlap, unless they would exceed the pool's capacity or the maximum limit. */
    private void burst() {
      while (calls - ended > (hasPool ? 1 : 100)) {
        world.advance(Duration.ofMillis(10));
      }
      int size = random.chance(0.4) ? BURST_MAX : random.between(1, BURST_MAX);
      double spread = random.chance(0.3) ? 0 : logUniform(0.001, 1);
      for (int i = 0; i < size; i++) {
        world.after(seconds(spread * uniform()), this::call);
      }
      world.advance(seconds(spread + logUniform(0.001, 5)));
    }

    private void steady() {
      while (hasPool && calls - ended > 1) {
        world.advance(Duration.ofMillis(10));
      }
      double rate = Math.min(logUniform(1, 1_000), Math.min(100, threads * 0.7) / slowest);
      double duration = Math.min(logUniform(0.5, 30), 1_000 / rate);
      for (double at = 0; at < duration; at += -Math.log(1 - uniform()) / rate) {
        world.after(seconds(at), this::call);
      }
      world.advance(seconds(duration));
    }

    private void call() {
      boolean hangs = calls++ == outlier;
      Importance importance =
          hasPriorities && random.chance(0.1) ? Importance.CRITICAL : Importance.NORMAL;
      Duration deadline = random.chance(impatient) ? seconds(logUniform(0.0005, 2)) : null;
      var unused =
          guard
              .call(hangs ? CompletableFuture::new : pool::call, importance, deadline)
              .whenComplete((value, failure) -> {
                ended++;
                rejected += failure instanceof CallRefusedException ? 1 : 0;
              });
    }
  }
}
