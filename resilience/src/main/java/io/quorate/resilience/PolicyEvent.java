package io.quorate.resilience;

/**
 * A state change of a {@link Policy} or a {@link ServerLimit}. Each is also written to the log.
 *
 * @param policy the name of the policy or server limit
 * @param type the change
 * @param detail the human-readable reason; its wording may change
 */
public record PolicyEvent(String policy, Type type, String detail) {

  /** The kinds of state change. */
  public enum Type {
    /** The circuit breaker rejects calls, because too many failed or were slow. */
    BREAKER_OPENED,
    /** The circuit breaker admits a few calls to test the service. */
    BREAKER_HALF_OPENED,
    /** The circuit breaker admits all calls again. */
    BREAKER_CLOSED,
    /** The service is overloaded, and the concurrency limit has been lowered. */
    SHEDDING_STARTED,
    /** The overload is over, and the concurrency limit is back at its maximum. */
    SHEDDING_STOPPED
  }
}
