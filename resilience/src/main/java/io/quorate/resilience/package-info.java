/**
 * Prevents cascading failures between services. A {@link io.quorate.resilience.Policy} combines
 * timeouts, retries with a budget, hedging, a circuit breaker and an adaptive concurrency limit in
 * a fixed order; {@link io.quorate.resilience.ServerLimit} sheds load on a gRPC server, and {@link
 * io.quorate.resilience.RateLimiter} limits the rate per key.
 */
@NullMarked
package io.quorate.resilience;

import org.jspecify.annotations.NullMarked;
