package io.quorate.resilience;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that wait for a permit of the concurrency limit. */
@Timeout(300)
class WaitForPermitTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final SimWorld world = new SimWorld(1);
  private final Policy single =
      new Policy(SimulatedGuard.runtime(world, "limitMin=1, limitMax=1, attempts=1"));
  private final Map<String, CompletableFuture<String>> started = new LinkedHashMap<>();

  private CompletableFuture<String> call(Policy policy, String name) {
    return policy.callAsync(() -> started.computeIfAbsent(name, any -> new CompletableFuture<>()));
  }

  private void respond(String name) {
    requireNonNull(started.get(name), name).complete("done");
  }

  private static void assertRejected(CompletableFuture<String> call) {
    assertThat(call.exceptionNow())
        .isInstanceOfSatisfying(
            CallRefusedException.class,
            e -> assertThat(e.reason()).isEqualTo(CallRefusedException.Reason.TOO_MANY_CALLS));
  }

  @Test
  void waiters_are_served_by_priority_and_then_in_order() {
    Policy waiting = single.waitForPermit(HOUR);
    var unused =
        List.of(
            call(waiting, "first"),
            call(waiting.importance(Importance.SHEDDABLE), "sheddable"),
            call(waiting, "second"),
            call(waiting, "third"),
            call(waiting.importance(Importance.CRITICAL), "critical"));
    for (String next : List.of("first", "critical", "second", "third", "sheddable")) {
      assertThat(List.copyOf(started.keySet())).endsWith(next);
      respond(next);
    }
    assertThat(single.status()).contains("; 0 calls in flight");
  }

  @Test
  void waiting_ends_at_the_maximum_wait_or_the_call_timeout() {
    single.change(PolicyConfig.parse("limitMin=1, limitMax=1, timeout=1h"));
    var unused = call(single, "holder");
    single.change(PolicyConfig.parse("limitMin=1, limitMax=1, timeout=10s"));
    CompletableFuture<String> brief = call(single.waitForPermit(Duration.ofSeconds(1)), "brief");
    CompletableFuture<String> patient = call(single.waitForPermit(HOUR), "patient");

    world.advance(Duration.ofMillis(999));
    assertThat(brief).isNotDone();
    world.advance(Duration.ofMillis(1));
    assertRejected(brief);
    assertThat(patient).isNotDone();
    world.advance(Duration.ofSeconds(9));
    assertRejected(patient);
    assertThat(started).containsOnlyKeys("holder");
  }

  @Test
  void a_full_queue_rejects_immediately_and_a_cancelled_waiter_leaves_it() {
    Policy waiting = single.waitForPermit(HOUR);
    var unused = call(waiting, "holder");
    List<CompletableFuture<String>> waiters = new ArrayList<>();
    for (int i = 0; i < PermitQueue.WAITING_MAX; i++) {
      waiters.add(call(waiting, "waiter"));
    }
    assertRejected(call(waiting, "too many"));

    waiters.forEach(waiter -> waiter.cancel(true));
    assertThat(call(waiting, "last")).isNotDone();
    respond("holder");
    assertThat(started).containsOnlyKeys("holder", "last");
  }

  @Test
  @Tag("repeat")
  void blocked_threads_all_get_their_turn_within_the_limit() throws Exception {
    Policy policy =
        Policy.of("stock", PolicyConfig.parse("limitMin=3, limitMax=3, timeout=1h"))
            .waitForPermit(HOUR);
    CyclicBarrier trio = new CyclicBarrier(3);
    AtomicInteger inside = new AtomicInteger();
    Callable<Integer> task =
        () -> {
          int concurrent = inside.incrementAndGet();
          trio.await(); // Passes only with all three permits in use.
          inside.decrementAndGet();
          return concurrent;
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<Integer> call = () -> policy.call(task);
      for (Future<Integer> each : threads.invokeAll(Collections.nCopies(300, call))) {
        assertThat(each.get()).isBetween(1, 3);
      }
    }
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void a_blocked_thread_stops_at_the_maximum_wait_or_on_interrupt() {
    var unused = call(single, "holder");

    assertThatThrownBy(() -> single.waitForPermit(Duration.ofMillis(1)).call(() -> "never"))
        .isInstanceOf(CallRefusedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> single.waitForPermit(HOUR).call(() -> "never"))
        .isInstanceOf(InterruptedException.class);
    respond("holder");
    assertThat(single.status()).contains("; 0 calls in flight");
  }

  @Test
  void a_negative_wait_is_refused() {
    assertThatThrownBy(() -> single.waitForPermit(Duration.ofSeconds(-1)))
        .hasMessage("longest: PT-1S (expected: 0 to 1 day)");
  }
}
