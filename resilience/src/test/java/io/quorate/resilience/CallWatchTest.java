package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Timeout detection by the shared timer, in virtual time. */
class CallWatchTest {
  private final SimWorld world = new SimWorld(1);
  private final CallWatch watch = new CallWatch(world.ticker(), world.timers());

  private final class Call extends CallWatch.Watched {
    final List<Long> times = new ArrayList<>();

    Call(Duration after) {
      dueNanos = world.nanos() + after.toNanos();
      watch.begin(this);
    }

    @Override
    void due(long nowNanos) {
      times.add(nowNanos);
      dueNanos = Long.MAX_VALUE;
    }
  }

  @Test
  void a_call_expires_within_one_period_of_its_deadline() {
    Call call = new Call(Duration.ofMillis(42));
    world.advance(Duration.ofMillis(41));
    assertThat(call.times).isEmpty();

    world.advance(CallWatch.PERIOD);
    assertThat(call.times).hasSize(1);
  }

  @Test
  void a_completed_call_does_not_expire() {
    Call call = new Call(Duration.ofMillis(42));
    watch.end(call);
    world.advance(Duration.ofSeconds(1));

    assertThat(call.times).isEmpty();
  }

  @Test
  void calls_that_overflow_the_table_also_expire() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      calls.add(new Call(Duration.ofMillis(42)));
    }
    calls.subList(0, 1_500).forEach(watch::end);
    world.advance(Duration.ofSeconds(1));

    assertThat(calls.subList(0, 1_500)).allMatch(call -> call.times.isEmpty());
    assertThat(calls.subList(1_500, 3_000)).allMatch(call -> call.times.size() == 1);
  }

  @Test
  void the_timer_stops_when_idle_and_restarts_for_a_new_call() {
    watch.end(new Call(Duration.ofMillis(42)));
    world.runUntilIdle(1_000);

    Call call = new Call(Duration.ofMillis(42));
    world.advance(Duration.ofMillis(50));
    assertThat(call.times).hasSize(1);
  }

  @Test
  void a_failing_callback_is_not_repeated_when_the_ticker_is_negative() {
    long origin = -Duration.ofDays(1).toNanos();
    List<Long> times = new ArrayList<>();
    CallWatch.Watched failing =
        new CallWatch.Watched() {
          @Override
          void due(long nowNanos) {
            times.add(nowNanos);
            throw new IllegalStateException("broken");
          }
        };
    failing.dueNanos = origin;
    new CallWatch(() -> origin + world.nanos(), world.timers()).begin(failing);
    world.advance(CallWatch.PERIOD.multipliedBy(3));
    assertThat(times).hasSize(1);
  }
}
