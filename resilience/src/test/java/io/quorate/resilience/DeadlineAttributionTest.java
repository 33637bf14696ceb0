package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a caller's deadline counts against the service; in virtual time. */
class DeadlineAttributionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SimWorld world = new SimWorld(1);
  private final PolicyRuntime policy = SimulatedGuard.runtime(world, "openFirst=1h, openMax=1h");
  private final SimulatedGuard guard = SimulatedGuard.policy(world, policy);

  private Supplier<CompletableFuture<String>> after(long millis) {
    return () -> {
      CompletableFuture<String> response = new CompletableFuture<>();
      world.after(Duration.ofMillis(millis), () -> response.complete("done"));
      return response;
    };
  }

  /** Makes calls one after another. */
  private void call(
      int calls, Supplier<CompletableFuture<String>> service, @Nullable Duration deadline) {
    for (int i = 0; i < calls; i++) {
      CompletableFuture<String> call = guard.call(service, Importance.NORMAL, deadline);
      while (!call.isDone()) {
        world.step();
      }
    }
  }

  private boolean isOpen() {
    return !policy.settings().breaker().isClosed();
  }

  @ParameterizedTest(name = "{0} earlier calls")
  @ValueSource(ints = {0, 1, 200})
  void deadlines_that_the_service_never_meets_do_not_count_as_failures(int earlier) {
    call(earlier, after(200), null);
    call(100, after(200), Duration.ofMillis(50));

    assertThat(policy.status()).contains("breaker closed; 0 calls in flight, at most 1000;");
  }

  @Test
  void long_deadlines_do_not_count_against_a_service_that_is_slower_still() {
    call(1, after(5_000), null);
    call(100, after(5_000), Duration.ofSeconds(2));

    assertThat(isOpen()).isFalse();
  }

  @Test
  void fast_responses_under_short_deadlines_do_not_bias_the_expected_latency() {
    for (int round = 0; round < 20; round++) {
      call(1, after(round % 3 == 0 ? 5 : 500), null);
      call(3, after(5), Duration.ofMillis(50));
      call(7, after(500), Duration.ofMillis(50));
    }

    assertThat(isOpen()).isFalse();
  }

  @ParameterizedTest(name = "{0} earlier calls")
  @ValueSource(ints = {0, 1, 200})
  void a_hang_under_deadlines_of_a_second_opens_the_breaker(int earlier) {
    call(earlier, after(20), SECOND);
    call(earlier < 20 ? 20 : 50, CompletableFuture::new, SECOND);

    assertThat(isOpen()).isTrue();
  }

  @ParameterizedTest(name = "{0} earlier calls")
  @ValueSource(ints = {0, 20})
  void a_hang_of_concurrent_calls_opens_the_breaker_after_one_deadline(int earlier) {
    call(earlier, after(20), SECOND);
    for (int i = 0; i < 40; i++) {
      var unused = guard.call(CompletableFuture::new, Importance.NORMAL, SECOND);
    }
    world.advance(SECOND.plusMillis(10));

    assertThat(isOpen()).isTrue();
  }

  @Test
  void a_slow_first_call_does_not_excuse_a_later_hang() {
    call(1, after(2_000), null);
    call(10, after(20), SECOND);
    call(20, CompletableFuture::new, SECOND);

    assertThat(isOpen()).isTrue();
  }

  @Test
  void short_deadlines_count_once_a_new_service_has_been_silent_for_the_whole_timeout() {
    call(200 + 21, CompletableFuture::new, Duration.ofMillis(50));

    assertThat(isOpen()).isTrue();
  }

  /** A remote client's deadline expires first, and reaches this process as a cancellation. */
  @ParameterizedTest(name = "cancelled after {0} ms")
  @CsvSource({"995, true", "500, false"})
  void a_cancellation_counts_only_just_before_the_deadline(int millis, boolean opens) {
    for (int i = 0; i < 20; i++) {
      CompletableFuture<String> call =
          guard.call(CompletableFuture::new, Importance.NORMAL, SECOND);
      world.advance(Duration.ofMillis(millis));
      call.cancel(true);
    }

    assertThat(isOpen()).isEqualTo(opens);
  }

  @ParameterizedTest
  @CsvSource({
    "7n, 7",
    "7u, 7000",
    "7m, 7000000",
    "7S, 7000000000",
    "1M, 60000000000",
    "1H, 3600000000000",
    "'', 9223372036854775807",
    "S, 9223372036854775807",
    "1x, 9223372036854775807"
  })
  void a_server_reads_the_timeout_header(String header, long nanos) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER), header);

    assertThat(CallContext.timeoutNanos(headers)).isEqualTo(nanos);
  }
}
