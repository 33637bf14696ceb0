package io.quorate.resilience;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.grpc.stub.AbstractStub;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.slf4j.MDC;
import redis.clients.jedis.UnifiedJedis;

/** The examples of {@code docs/reference/resilience.md}. */
final class ReferenceExample {
  private ReferenceExample() {}

  static final class StockClient {
    // #region policy-options
    Policy policy = Policy.of("stock", PolicyConfig.parse("timeout = 800ms, attempts = 2"));

    HttpResponse<String> readStock(HttpClient client, HttpRequest request) throws Exception {
      return policy.idempotent().call(() -> client.send(request, BodyHandlers.ofString()));
    }
    // #endregion
  }

  static Policy classification(Policy policy) {
    // #region policy-classify
    Classifier busy = Classifier.of(StockBusy.class, e -> Classification.failure().retryable());
    Policy reads = policy.idempotent().classify(busy);
    // #endregion
    return reads;
  }

  static Policy shedding() {
    // #region policy-shedding
    Policy policy = Policy.of("stock", PolicyConfig.parse("limitMin = 8, limitMax = 200"));
    Policy checkout = policy.importance(Importance.CRITICAL).waitForPermit(Duration.ofMillis(100));
    // #endregion
    return checkout;
  }

  static String context(Policy policy) throws Exception {
    // #region policy-context
    MDC.put("order", "7");
    String order = policy.idempotent().call(() -> MDC.get("order"));
    // #endregion
    return order;
  }

  static Policy sharedBreaker(CircuitBreakerRegistry breakers) {
    // #region policy-shared-breaker
    Policy policy = Policy.of("stock", PolicyConfig.defaults(), breakers.circuitBreaker("stock"));
    // #endregion
    return policy;
  }

  static <S extends AbstractStub<S>> S priority(S stub) {
    // #region policy-grpc-priority
    var urgent = stub.withOption(PolicyInterceptor.IMPORTANCE, Importance.CRITICAL);
    // #endregion
    return urgent;
  }

  static boolean localLimit() {
    // #region local-rate-limit
    RateLimiter limiter = RateLimiter.of(100, Duration.ofSeconds(1), 20);
    boolean isAllowed = limiter.tryAcquire("ann");
    // #endregion
    return isAllowed;
  }

  static SharedRateLimiter sharedLimit(UnifiedJedis jedis) {
    // #region redis-rate-limit
    RateLimiter fallback = RateLimiter.of(25, Duration.ofSeconds(1), 5);
    SharedRateLimiter limiter =
        SharedRateLimiter.of("api", 100, Duration.ofSeconds(1), 20, jedis::eval, fallback);
    // #endregion
    return limiter;
  }

  static final class StockBusy extends Exception {
    private static final long serialVersionUID = 1;
  }
}
