package io.quorate.resilience;

import static io.quorate.resilience.Classification.Kind.CALLER_ERROR;
import static io.quorate.resilience.Classification.Kind.FAILURE;
import static io.quorate.resilience.Classification.Kind.IGNORED;
import static io.quorate.resilience.Classification.Kind.OVERLOAD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.testkit.sim.SimWorld;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which outcomes count against a service, and which are retried; in virtual time. */
class ClassificationTest {
  private static final class OutOfStock extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ClientException(Throwable cause) {
      super(cause);
    }
  }

  private final SimWorld world = new SimWorld(1);

  /** When each attempt began, in milliseconds after the first. */
  private final List<Long> attempts = new ArrayList<>();

  private Policy policy(String config) {
    return new Policy(SimulatedGuard.runtime(world, config));
  }

  /** Makes a call whose first attempt has this outcome, and whose second succeeds. */
  private CompletableFuture<Object> call(Policy policy, Object first) {
    attempts.clear();
    long begun = world.nanos();
    CompletableFuture<Object> result =
        policy.callAsync(() -> {
          attempts.add((world.nanos() - begun) / 1_000_000);
          Object outcome = attempts.size() == 1 ? first : "done";
          return outcome instanceof Throwable failure
              ? CompletableFuture.failedFuture(failure)
              : CompletableFuture.completedFuture(outcome);
        });
    while (!result.isDone()) {
      world.step();
    }
    return result;
  }

  private static RuntimeException status(Status status, String pushback) {
    Metadata trailers = new Metadata();
    trailers.put(Failures.PUSHBACK, pushback);
    return status.asRuntimeException(trailers);
  }

  static Stream<Arguments> exceptions() {
    CallRefusedException refused =
        new CallRefusedException("inner", CallRefusedException.Reason.BREAKER_OPEN);
    return Stream.of(
        arguments(new IOException(), FAILURE, true),
        arguments(new ConnectException(), FAILURE, true),
        arguments(new SocketTimeoutException(), FAILURE, true),
        arguments(new java.util.concurrent.TimeoutException(), FAILURE, true),
        arguments(Status.UNAVAILABLE.asException(), FAILURE, true),
        arguments(Status.INTERNAL.withCause(new IOException()).asException(), FAILURE, false),
        arguments(Status.RESOURCE_EXHAUSTED.asException(), OVERLOAD, false),
        arguments(Status.NOT_FOUND.asException(), CALLER_ERROR, false),
        arguments(new SQLException("connection lost", "08006"), FAILURE, false),
        arguments(new SQLException("duplicate key", "23505"), CALLER_ERROR, false),
        arguments(new FileNotFoundException(), CALLER_ERROR, true),
        arguments(new NoSuchElementException(), CALLER_ERROR, false),
        arguments(new IllegalArgumentException(), CALLER_ERROR, false),
        arguments(new OutOfStock(), CALLER_ERROR, false),
        arguments(new IOException(new InterruptedException()), IGNORED, false),
        arguments(Status.CANCELLED.asException(), IGNORED, false),
        arguments(refused, IGNORED, false),
        arguments(Failures.toStatus(refused).asException(), IGNORED, false));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("exceptions")
  void an_exception_means_the_same_inside_any_wrapper(
      Exception failure, Classification.Kind kind, boolean isRetried) {
    for (Exception wrapped :
        List.of(
            failure,
            new CompletionException(failure),
            new ExecutionException(failure),
            new ClientException(new RuntimeException(failure)))) {
      Policy policy = policy("").idempotent();
      RetryList retryOn = policy.runtime().settings().retryOn();
      assertThat(ClassificationRules.BUILT_IN.ofException(wrapped, retryOn).kind()).isEqualTo(kind);
      assertThat(call(policy, wrapped).isCompletedExceptionally()).isEqualTo(!isRetried);
    }
  }

  @Test
  void business_errors_open_the_breaker_only_if_a_classifier_says_so() {
    Policy policy = policy("");
    for (int i = 0; i < 20; i++) {
      assertThat(call(policy, new OutOfStock())).isCompletedExceptionally();
    }
    assertThat(policy.status()).contains("breaker closed");

    // #region classifier
    Policy strict = policy.classify(Classifier.of(OutOfStock.class, e -> Classification.failure()));
    // #endregion
    for (int i = 0; i < 20; i++) {
      assertThat(call(strict, new ClientException(new OutOfStock()))).isCompletedExceptionally();
    }
    assertThat(policy.status()).contains("breaker open");
  }

  @Test
  void a_classified_result_is_retried_if_the_call_is_idempotent_and_otherwise_returned() {
    Policy policy =
        policy("")
            .classify(
                outcome -> "busy".equals(outcome) ? Classification.failure().retryable() : null);

    assertThat(call(policy.idempotent(), "busy")).isCompletedWithValue("done");
    for (int i = 0; i < 18; i++) {
      assertThat(call(policy, "busy")).isCompletedWithValue("busy");
    }
    assertThat(policy.status()).contains("breaker open");
  }

  @Test
  void the_latest_classifier_overrides_earlier_ones_and_the_built_in_rules() {
    Policy policy =
        policy("")
            .classify(any -> Classification.failure().retryable())
            .classify(Classifier.of(IOException.class, e -> Classification.callerError()));

    assertThat(call(policy.idempotent(), new UncheckedIOException(new IOException())))
        .isCompletedExceptionally();
    assertThat(attempts).hasSize(1);
  }

  @Test
  void a_throwing_classifier_neither_loses_the_result_nor_leaks_a_permit() {
    Policy policy =
        policy("")
            .classify(any -> {
              throw new IllegalStateException("a bug");
            });

    assertThat(call(policy, "first")).isCompletedWithValue("first");
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "OutOfStock",
        "RuntimeException",
        "io.quorate.resilience.ClassificationTest$OutOfStock",
        "io.quorate.resilience.ClassificationTest.OutOfStock"
      })
  void retry_on_accepts_simple_and_qualified_names(String name) {
    assertThat(call(policy("retryOn=" + name).idempotent(), new OutOfStock()))
        .isCompletedWithValue("done");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNAVAILABEL", "5xx", "200", "ioexception"})
  void retry_on_refuses_what_can_never_match(String name) {
    assertThatThrownBy(() -> PolicyConfig.parse("retryOn=unavailable 503 " + name))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("retryOn: '" + name + "' (expected: ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNAVAILABLE", "RESOURCE_EXHAUSTED"})
  void pushback_delays_that_call_only(String code) {
    Policy policy = policy("").idempotent();

    assertThat(call(policy, status(Status.Code.valueOf(code).toStatus(), "2500")))
        .isCompletedWithValue("done");
    assertThat(attempts).containsExactly(0L, 2_500L);
    assertThat(call(policy, new IOException())).isCompletedWithValue("done");
    assertThat(attempts.getLast()).isLessThanOrEqualTo(50);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10001", "9223372036854775807", "-1", "soon"})
  void pushback_beyond_the_timeout_or_without_a_delay_ends_the_call_immediately(String pushback) {
    long before = world.nanos();

    assertThat(call(policy("").idempotent(), status(Status.UNAVAILABLE, pushback)))
        .isCompletedExceptionally();
    assertThat(world.nanos()).isEqualTo(before);
  }

  @Test
  void pushback_does_not_override_the_budget() {
    Policy policy = policy("retryBudget=0, retriesPerSecond=0").idempotent();

    assertThat(call(policy, status(Status.UNAVAILABLE, "10"))).isCompletedExceptionally();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "120 | PT2M",
        "' 0 ' | PT0S",
        "Tue, 06 Jan 2026 08:00:30 GMT | PT30S",
        "Tuesday, 06-Jan-26 08:00:30 GMT | PT30S",
        "Tue Jan  6 08:00:30 2026 | PT30S",
        "Mon, 05 Jan 2026 08:00:30 GMT | PT0S",
        "-1 |",
        "1.5 |",
        "soon |"
      })
  void retry_after_is_seconds_or_a_date(String header, Duration expected) {
    assertThat(RetryAfter.parse(header, Instant.parse("2026-01-06T08:00:00Z")).orElse(null))
        .isEqualTo(expected);
  }

  @Test
  void an_enormous_retry_after_is_capped() {
    assertThat(Classification.ofHttp(503, "9".repeat(40)).delay()).contains(Duration.ofDays(365));
  }

  @Test
  void unknown_exceptions_do_not_outweigh_failures_and_a_bad_request_is_not_retried() {
    Policy unknown =
        Policy.of(
            "unknown",
            PolicyConfig.parse("windowMin=2, failureRate=100%, openFirst=1h, openMax=1h"));
    for (Exception each :
        List.of(
            new IOException(),
            new ArithmeticException(),
            new ArithmeticException(),
            new IOException())) {
      assertThatThrownBy(() ->
              unknown.call(() -> {
                throw each;
              }))
          .isSameAs(each);
    }
    assertThatThrownBy(() -> unknown.call(() -> "next")).isInstanceOf(CallRefusedException.class);

    AtomicInteger sent = new AtomicInteger();
    assertThatThrownBy(() ->
            Policy.of("bad", PolicyConfig.defaults())
                .idempotent()
                .call(() -> {
                  sent.incrementAndGet();
                  throw new IOException(
                      "Server returned HTTP response code: 400 for URL: http://a/");
                }))
        .isInstanceOf(IOException.class);
    assertThat(sent).hasValue(1);
  }
}
