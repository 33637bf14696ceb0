package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.MaxRetriesExceededException;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.retry.event.RetryEvent;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies that use an application's own circuit breaker and retry. */
@Timeout(300)
@ParameterizedClass(name = "async {0}")
@ValueSource(booleans = {false, true})
class Resilience4jTest {
  private final boolean isAsync;
  private final CircuitBreakerConfig.Builder breakerConfig =
      CircuitBreakerConfig.custom().slidingWindowSize(10).minimumNumberOfCalls(10);
  private final RetryConfig.Builder<Object> retryConfig =
      RetryConfig.custom().waitDuration(Duration.ofMillis(1));
  private final List<RetryEvent.Type> events = new CopyOnWriteArrayList<>();
  private CircuitBreaker breaker;
  private Policy policy;

  Resilience4jTest(boolean isAsync) {
    this.isAsync = isAsync;
  }

  private void start() {
    CircuitBreakerRegistry breakers = CircuitBreakerRegistry.of(breakerConfig.build());
    RetryRegistry retries = RetryRegistry.of(retryConfig.build());
    breaker = breakers.circuitBreaker("stock");
    retries.retry("stock").getEventPublisher().onEvent(event -> events.add(event.getEventType()));
    policy = Policy.of("stock", PolicyConfig.parse("timeout=1h"), breakers, retries).idempotent();
  }

  /** Makes a call whose attempts have these outcomes. */
  private Object call(Object... outcomes) throws Exception {
    Queue<Object> rest = new ArrayDeque<>(List.of(outcomes));
    if (!isAsync) {
      return policy.call(() -> {
        Object outcome = rest.remove();
        if (outcome instanceof Exception failure) {
          throw failure;
        }
        return outcome;
      });
    }
    try {
      return policy
          .callAsync(() -> {
            Object outcome = rest.remove();
            return outcome instanceof Exception failure
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(outcome);
          })
          .get();
    } catch (ExecutionException e) {
      throw (Exception) e.getCause();
    }
  }

  @Test
  void results_are_retried_and_recorded_by_their_predicates() throws Exception {
    breakerConfig.recordExceptions(IOException.class).recordResult("busy"::equals);
    retryConfig.retryOnResult("busy"::equals);
    start();

    assertThat(call("busy", "done")).isEqualTo("done");
    assertThat(events).containsExactly(RetryEvent.Type.RETRY, RetryEvent.Type.SUCCESS);
    assertThat(call("busy", "busy", "busy")).isEqualTo("busy");
    assertThat(events).endsWith(RetryEvent.Type.ERROR);
    assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isEqualTo(4);
    assertThat(breaker.getMetrics().getNumberOfSuccessfulCalls()).isEqualTo(1);
  }

  @Test
  void fail_after_max_attempts_throws() {
    retryConfig.retryOnResult("busy"::equals).maxAttempts(2).failAfterMaxAttempts(true);
    start();

    assertThatThrownBy(() -> call("busy", "busy")).isInstanceOf(MaxRetriesExceededException.class);
    assertThat(policy.status()).contains("; 0 calls in flight");
  }

  @Test
  void ignored_exceptions_are_neither_retried_nor_recorded_even_if_they_are_timeouts() {
    breakerConfig.ignoreExceptions(IOException.class, TimeoutException.class);
    retryConfig.ignoreExceptions(IOException.class, TimeoutException.class);
    start();

    for (Exception ignored :
        List.of(
            new IOException(), new TimeoutException(), new ExecutionException(new IOException()))) {
      assertThatThrownBy(() -> call(ignored, "done")).isSameAs(ignored);
    }
    assertThat(events).hasSize(3).containsOnly(RetryEvent.Type.IGNORED_ERROR);
    assertThat(breaker.getMetrics().getNumberOfBufferedCalls()).isZero();
  }

  @Test
  void a_default_breaker_records_every_exception_but_a_known_error_of_the_caller() {
    retryConfig.maxAttempts(1);
    start();

    assertThatThrownBy(() -> call(Status.NOT_FOUND.asException())).hasMessage("NOT_FOUND");
    assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isZero();
    assertThatThrownBy(() -> call(new NoSuchElementException("none"))).hasMessage("none");
    assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isEqualTo(1);
  }

  @Test
  void a_breaker_with_its_own_predicate_can_record_caller_errors() {
    breakerConfig.recordExceptions(io.grpc.StatusException.class);
    retryConfig.maxAttempts(1);
    start();

    assertThatThrownBy(() -> call(Status.NOT_FOUND.asException())).hasMessage("NOT_FOUND");
    assertThat(breaker.getMetrics().getNumberOfFailedCalls()).isEqualTo(1);
  }
}
