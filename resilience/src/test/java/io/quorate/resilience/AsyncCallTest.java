package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.sim.SimWorld;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Retries, timeouts, hedging and cancellation of asynchronous calls, in virtual time. */
class AsyncCallTest {
  private final SimWorld world = new SimWorld(1);
  private final CallWatch watch = CallWatch.ordered(world.ticker(), world.timers());
  private final List<CompletableFuture<String>> attempts = new ArrayList<>();

  private PolicyRuntime policy(String name, String config) {
    return new PolicyRuntime(
        new Environment(
            name, world.ticker(), world.timers(), watch, Runnable::run, world.random()::nextLong),
        PolicyConfig.parse(config),
        null,
        null);
  }

  private CompletableFuture<String> call(
      PolicyRuntime policy, Supplier<? extends CompletionStage<String>> task) {
    return policy.callAsync(task, CallTraits.DEFAULT.asIdempotent(), Importance.NORMAL, null);
  }

  /** Starts an attempt that the test completes explicitly. */
  private CompletableFuture<String> attempt() {
    CompletableFuture<String> next = new CompletableFuture<>();
    attempts.add(next);
    return next;
  }

  private CompletableFuture<String> after(Duration latency, String result) {
    CompletableFuture<String> next = new CompletableFuture<>();
    world.after(latency, () -> next.complete(result));
    return next;
  }

  @Test
  void a_failed_call_is_retried_after_a_backoff() {
    PolicyRuntime policy = policy("stock", "backoff=100ms");
    CompletableFuture<String> result = call(policy, this::attempt);
    attempts.getFirst().completeExceptionally(new IOException("reset"));
    world.advance(Duration.ofMillis(100));
    attempts.get(1).complete("done");

    assertThat(result).isCompletedWithValue("done");
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void a_call_without_a_response_times_out() {
    PolicyRuntime policy = policy("stock", "timeout=1s, attemptTimeout=400ms, attempts=2");
    CompletableFuture<String> result = call(policy, this::attempt);
    world.advance(Duration.ofSeconds(1));

    assertThat(result)
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(CallTimeoutException.class);
    assertThat(attempts).hasSize(2).allMatch(CompletableFuture::isCancelled);
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void a_call_that_is_cancelled_or_fails_to_start_releases_its_permit() {
    PolicyRuntime policy = policy("stock", "limitMin=1, limitMax=1");
    CompletableFuture<String> cancelled = call(policy, this::attempt);
    cancelled.cancel(true);
    assertThat(attempts.getFirst()).isCancelled();

    CompletableFuture<String> broken =
        call(
            policy,
            () -> {
              throw new IllegalStateException("does not start");
            });
    assertThat(broken).isCompletedExceptionally();

    assertThat(call(policy, () -> CompletableFuture.completedFuture("done")))
        .isCompletedWithValue("done");
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void an_attempt_that_times_out_while_starting_is_cancelled() {
    PolicyRuntime policy = policy("stock", "timeout=1s, attempts=1");
    CompletableFuture<String> result =
        call(
            policy,
            () -> {
              world.advance(Duration.ofSeconds(2));
              return attempt();
            });

    assertThat(result).isCompletedExceptionally();
    assertThat(attempts.getFirst()).isCancelled();
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void a_slow_call_is_hedged_and_the_losing_attempt_is_cancelled() {
    PolicyRuntime policy = policy("stock", "hedges=1, retriesPerSecond=0");
    for (int i = 0; i < 200; i++) {
      call(policy, () -> after(Duration.ofMillis(10), "quick"));
      world.advance(Duration.ofMillis(20));
    }
    assertThat(policy.status()).endsWith("10.0 retries saved");

    CompletableFuture<String> result = call(policy, this::attempt);
    world.advance(Duration.ofMillis(30));
    assertThat(attempts).hasSize(2);
    attempts.get(1).complete("second");

    assertThat(result).isCompletedWithValue("second");
    assertThat(attempts.getFirst()).isCancelled();
    assertThat(policy.status()).contains("; 0 calls in flight").endsWith("9.0 retries saved");
  }

  /** Otherwise three layers with three attempts each would turn one call into 27. */
  @Test
  void only_the_innermost_of_nested_policies_retries() {
    PolicyRuntime inner = policy("inner", "windowMin=100, failureRate=1, retriesPerSecond=0");
    PolicyRuntime middle = policy("middle", "windowMin=100, failureRate=1, retriesPerSecond=0");
    PolicyRuntime outer = policy("outer", "windowMin=100, failureRate=1, retriesPerSecond=0");
    int calls = 10_000;
    int[] load = new int[1];
    for (int i = 0; i < calls; i++) {
      call(
          outer,
          () ->
              call(
                  middle,
                  () ->
                      call(
                          inner,
                          () -> {
                            // One in fifty succeeds, or else the breakers would open.
                            return ++load[0] % 50 == 0
                                ? CompletableFuture.completedFuture("done")
                                : CompletableFuture.failedFuture(new IOException("down"));
                          })));
      world.advance(Duration.ofMillis(10));
    }

    assertThat(load[0]).isBetween(calls * 11 / 10, calls * 12 / 10);
  }
}
