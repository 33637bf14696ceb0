package io.quorate.benchmarks.overload;

import com.netflix.concurrency.limits.Limiter;
import com.netflix.concurrency.limits.limit.Gradient2Limit;
import com.netflix.concurrency.limits.limiter.SimpleLimiter;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.quorate.resilience.Importance;
import io.quorate.resilience.Policy;
import io.quorate.resilience.PolicyConfig;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * A client-side resilience strategy. Each makes up to three attempts, with a one-second timeout per
 * attempt.
 */
interface Caller {
  int ATTEMPTS = 3;
  Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  /** The subject that the others are compared with. */
  String OURS = "Quorate";

  /**
   * Makes a call, with retries.
   *
   * @param request makes one attempt, which times out after {@link #ATTEMPT_TIMEOUT}
   * @param isCritical whether the call has a high priority
   */
  void call(Callable<String> request, boolean isCritical) throws Exception;

  /** Creates a caller for each subject, keyed by name. */
  static Map<String, Caller> all() {
    Map<String, Caller> all = new LinkedHashMap<>();
    all.put(OURS, quorate());
    all.put("resilience4j 2.4.0", resilience4j());
    all.put("concurrency-limits 0.5.4", concurrencyLimits());
    all.put("retries alone", (request, isCritical) -> callWithRetries(request));
    return all;
  }

  private static void callWithRetries(Callable<String> request) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        request.call();
        return;
      } catch (Exception e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static Caller quorate() {
    Policy policy =
        Policy.of(
                "service",
                PolicyConfig.builder()
                    .timeout(ATTEMPT_TIMEOUT.multipliedBy(ATTEMPTS))
                    .attemptTimeout(ATTEMPT_TIMEOUT)
                    .attempts(ATTEMPTS)
                    .build())
            .idempotent();
    Policy critical = policy.importance(Importance.CRITICAL);
    return (request, isCritical) -> (isCritical ? critical : policy).call(request);
  }

  /**
   * Configures resilience4j with Quorate's backoff, open-state duration and number of half-open
   * probes. Other settings keep their defaults.
   */
  private static Caller resilience4j() {
    PolicyConfig defaults = PolicyConfig.defaults();
    CircuitBreaker breaker =
        CircuitBreaker.of(
            "service",
            CircuitBreakerConfig.custom()
                .waitDurationInOpenState(defaults.openFirst())
                .permittedNumberOfCallsInHalfOpenState(defaults.probes())
                .build());
    Retry retry =
        Retry.of(
            "service",
            RetryConfig.custom()
                .maxAttempts(ATTEMPTS)
                .intervalFunction(IntervalFunction.ofExponentialRandomBackoff(defaults.backoff()))
                .build());
    Bulkhead calls = Bulkhead.ofDefaults("service");
    return (request, isCritical) ->
        Retry.decorateCallable(
                retry,
                CircuitBreaker.decorateCallable(breaker, Bulkhead.decorateCallable(calls, request)))
            .call();
  }

  private static Caller concurrencyLimits() {
    Limiter<Void> limiter = SimpleLimiter.newBuilder().limit(Gradient2Limit.newDefault()).build();
    return (request, isCritical) ->
        callWithRetries(() -> {
          Optional<Limiter.Listener> call = limiter.acquire(null);
          if (call.isEmpty()) {
            throw new IllegalStateException("too many calls");
          }
          try {
            String response = request.call();
            call.get().onSuccess();
            return response;
          } catch (Exception e) {
            call.get().onDropped();
            throw e;
          }
        });
  }
}
