package io.quorate.resilience;

/** The number of calls that may be in flight. Thread-safe. */
interface ConcurrencyLimit {

  /** How a call ended, as far as the load on the service is concerned. */
  enum Signal {
    /** The service responded, successfully or not. */
    RESPONSE,
    /** The call timed out. */
    TIMEOUT,
    /** The service rejected the call because it is overloaded. */
    REJECTION
  }

  /** A limit that never changes. */
  record Fixed(int current) implements ConcurrencyLimit {
    @Override
    public void ended(
        long now, long latencyNanos, long timeoutNanos, int inFlight, Signal signal) {}
  }

  /** Returns the current limit. */
  int current();

  /** Returns the limit for critical calls, which is never below {@link #current}. */
  default int critical() {
    return current();
  }

  /** Returns whether the limit is lowered because the service is overloaded. */
  default boolean isShedding() {
    return false;
  }

  /**
   * Returns whether load is being shed and {@code inFlight} is high relative to the lowered limit.
   * A timeout at that concurrency suggests overload rather than an outage.
   */
  default boolean isExcess(int inFlight) {
    return false;
  }

  /**
   * Reports that a call was not admitted.
   *
   * @return whether the limit was raised in response, so that the call should try again
   */
  default boolean reached(long now) {
    return false;
  }

  /**
   * Records the end of a call.
   *
   * @param timeoutNanos how long its caller was prepared to wait
   * @param inFlight the number of calls in flight when it began, including itself
   */
  void ended(long now, long latencyNanos, long timeoutNanos, int inFlight, Signal signal);
}
