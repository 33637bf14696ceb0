package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.registry.internal.EventLoop;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(300)
@Tag("repeat")
class HealthCheckTest {
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final SimWorld world = new SimWorld(1);
  private final EventLoop loop = new EventLoop(world.timers(), world.ticker(), 1);
  private final List<Boolean> reported = new ArrayList<>();

  /** Checks that occupy a thread until the test runs them. */
  private final Queue<Runnable> stuck = new ArrayDeque<>();

  private boolean hangs;
  private boolean isHealthy = true;

  private HealthCheck begin(Executor executor, BooleanSupplier check) {
    HealthCheck health =
        new HealthCheck(loop, executor, "orders/1", EVERY, TIMEOUT, check, reported::add);
    health.begin();
    return health;
  }

  private void begin() {
    begin(
        task -> {
          if (hangs) {
            stuck.add(task);
          } else {
            task.run();
          }
        },
        () -> isHealthy);
  }

  private void advance(int seconds, boolean result) {
    isHealthy = result;
    world.advance(Duration.ofSeconds(seconds));
  }

  /** The instance may have been registered as STARTING. */
  @Test
  void a_service_that_is_healthy_from_the_start_is_reported_once() {
    begin();
    advance(1, true);
    assertThat(reported).isEmpty();
    advance(9, true);
    assertThat(reported).containsExactly(true);
  }

  @Test
  void three_consecutive_failures_or_two_successes_change_the_status() {
    begin();
    advance(2, false);
    advance(1, true);
    advance(2, false);
    assertThat(reported).doesNotContain(false);
    advance(1, false);
    assertThat(reported).endsWith(false);
    advance(1, true);
    assertThat(reported).endsWith(false);
    advance(1, true);
    assertThat(reported).endsWith(true);
  }

  @Test
  void hanging_checks_fail_without_piling_up_and_their_late_results_are_ignored() {
    hangs = true;
    begin();
    advance(12, true); // Two intervals and two timeouts.
    assertThat(reported).isEmpty();
    advance(1, true);
    assertThat(reported).containsExactly(false);
    advance(3_600, true);
    assertThat(stuck).hasSize(2);

    hangs = false;
    stuck.forEach(Runnable::run);
    assertThat(reported).containsExactly(false);
    advance(2, true);
    assertThat(reported).containsExactly(false, true);
  }

  @Test
  void one_check_that_never_returns_does_not_stop_later_ones() {
    hangs = true;
    begin();
    advance(1, true);
    hangs = false;
    advance(60, true);
    assertThat(reported).containsExactly(true);
  }

  @ParameterizedTest(name = "closed: {0}")
  @ValueSource(booleans = {false, true})
  void a_timeout_or_close_interrupts_the_check(boolean isClosed) throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    HealthCheck health =
        begin(
            task -> Thread.ofVirtual().start(task),
            () -> {
              started.countDown();
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException expected) {
                interrupted.countDown();
              }
              return true;
            });
    world.advance(EVERY);
    started.await();
    assertThat(interrupted.getCount()).isOne();
    if (isClosed) {
      loop.execute(health::close);
    } else {
      world.advance(TIMEOUT);
    }
    interrupted.await();
  }

  @Test
  void an_error_counts_as_a_failure() {
    begin(
        Runnable::run,
        () -> {
          throw new NoClassDefFoundError("Driver");
        });
    advance(3, true);
    assertThat(reported).containsExactly(false);
  }

  @Test
  void a_timeout_must_be_positive() {
    assertThatThrownBy(() ->
            new HealthCheck(
                loop, Runnable::run, "a/1", EVERY, Duration.ZERO, () -> true, reported::add))
        .hasMessage("timeout: PT0S (expected: > 0)");
  }
}
