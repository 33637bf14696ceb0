package io.quorate.resilience;

/** Receives the state changes of a circuit breaker or a concurrency limit. Must not block. */
interface StateListener {
  /** Ignores all changes. */
  StateListener NONE = (type, detail) -> {};

  void changed(PolicyEvent.Type type, String detail);
}
