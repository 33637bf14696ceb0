/**
 * Prevents cascading failures between services.
 *
 * <h2>Source map</h2>
 *
 * <p>Start with {@link io.quorate.resilience.Policy}, which combines timeouts, retries with a
 * budget, hedging, a circuit breaker and an adaptive concurrency limit in a fixed order, and follow
 * a call through {@code BlockingCall} and {@code Attempt}.
 *
 * <ul>
 *   <li>Settings and shared state: {@code PolicyConfig}, {@code PolicySettings} and {@code
 *       PolicyRuntime}.
 *   <li>Calls and timeouts: {@code AsyncCall}, {@code CallWatch} and {@code Fallback}; for gRPC,
 *       {@code PolicyInterceptor}, {@code UnaryCall} and {@code StreamCall}.
 *   <li>Classifying results: {@code Classifier}, {@code ClassificationRules}, {@code HttpResponses}
 *       and {@code StoreErrors}.
 *   <li>Retries: {@code CallRetries}, {@code RetryBudget} and {@code RetryList}; for hedging,
 *       {@code LatencyPercentile}.
 *   <li>Circuit breakers: {@code Breaker}, {@code ResultWindow} and {@code EndpointBreakers}.
 *   <li>Concurrency limits: {@code ConcurrencyGate}, {@code PermitQueue}, and {@code AdaptiveLimit}
 *       with {@code QueueDetector} and {@code QuotaDetector}.
 *   <li>Load shedding on a gRPC server: {@link io.quorate.resilience.ServerLimit}, {@code
 *       ServerAdmission} and {@code Importance}.
 *   <li>Rate limits per key: {@link io.quorate.resilience.RateLimiter}, {@code KeyTable}, and
 *       {@code SharedRateLimiter} with the "Redis" classes.
 *   <li>Threads and their context: {@code CallContext}, {@code CallerContext}, {@code TaskThread}
 *       and {@code Interruption}.
 *   <li>Metrics and events: {@code CallReports}, {@code PolicyMeters} and {@code PolicyEvents}.
 * </ul>
 */
@NullMarked
package io.quorate.resilience;

import org.jspecify.annotations.NullMarked;
