package io.quorate.etcd.internal.server;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.time.Ticker;
import io.quorate.raft.RaftException;
import io.quorate.raft.core.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("repeat")
@Timeout(60)
class RaftGroupTest {
  private static final Duration LONG = Duration.ofHours(1);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger attempts = new AtomicInteger();

  static List<RaftException> withoutEffect() {
    return List.of(
        new RaftException.Refused(Refusal.NOT_LEADER, 0), new RaftException.Superseded(1));
  }

  private CompletableFuture<String> call(
      Duration timeout, Supplier<CompletableFuture<String>> firstAttempt) {
    return RaftGroup.withTimeout(
        nanos::get,
        timeout,
        () -> attempts.incrementAndGet() == 1 ? firstAttempt.get() : completedFuture("applied"));
  }

  private static void assertTimesOut(CompletableFuture<?> call) {
    assertThatThrownBy(call::get).cause().hasMessage("etcdserver: request timed out");
  }

  @ParameterizedTest
  @MethodSource("withoutEffect")
  void no_attempt_starts_after_its_call_has_timed_out(RaftException failure) {
    var late = new AtomicInteger();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int millis = 1; millis <= 100; millis++) {
      var hasEnded = new AtomicBoolean();
      Supplier<CompletableFuture<String>> attempt =
          () -> {
            late.addAndGet(hasEnded.get() ? 1 : 0);
            return failedFuture(failure);
          };
      calls.add(
          RaftGroup.withTimeout(Ticker.system(), Duration.ofMillis(millis), attempt)
              .whenComplete((result, failed) -> hasEnded.set(true)));
    }
    calls.forEach(RaftGroupTest::assertTimesOut);
    assertThat(late).hasValue(0);
  }

  @ParameterizedTest
  @MethodSource("withoutEffect")
  void an_attempt_without_effect_is_retried(RaftException failure) throws Exception {
    assertThat(call(LONG, () -> failedFuture(failure)).get()).isEqualTo("applied");
  }

  @ParameterizedTest
  @MethodSource("withoutEffect")
  void a_failure_at_the_deadline_is_reported_as_a_timeout(RaftException failure) {
    var first = new CompletableFuture<String>();
    var call = call(LONG, () -> first);
    nanos.set(LONG.toNanos());
    first.completeExceptionally(failure);
    assertTimesOut(call);
    assertThat(attempts).hasValue(1);
  }

  @Test
  void a_retry_needs_no_thread_that_the_application_can_occupy() throws Exception {
    Supplier<CompletableFuture<String>> attempt =
        () ->
            attempts.incrementAndGet() == 1
                ? failedFuture(new RaftException.Superseded(1))
                : completedFuture(Thread.currentThread().getName());
    assertThat(RaftGroup.withTimeout(nanos::get, LONG, attempt).get())
        .isIn("quorate-etcd-retry", Thread.currentThread().getName());
  }

  @Test
  void an_attempt_with_an_unknown_outcome_is_not_retried() {
    assertTimesOut(call(LONG, () -> failedFuture(new RaftException.Unknown("lost", null))));
    assertThat(attempts).hasValue(1);
  }

  @Test
  void an_attempt_without_a_response_times_out() {
    var first = new CompletableFuture<String>();
    assertTimesOut(call(Duration.ofMillis(1), () -> first));
    assertThat(first).isNotDone();
    assertThat(attempts).hasValue(1);
  }
}
