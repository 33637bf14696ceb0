package io.quorate.resilience;

import io.quorate.resilience.ConcurrencyLimit.Signal;
import java.time.Duration;

/** The admission control of a {@link ServerLimit}, independent of gRPC. Thread-safe. */
final class ServerAdmission {
  /** The timeout assumed for a call without a deadline, and the cap for all other calls. */
  static final long TIMEOUT_MAX = Duration.ofSeconds(10).toNanos();

  private final ConcurrencyGate gate;
  private final ResponseTimes responses;

  ServerAdmission(int min, int max, StateListener listener, long now) {
    gate = new ConcurrencyGate(min, max, listener, now);
    responses = new ResponseTimes(now);
  }

  ConcurrencyGate gate() {
    return gate;
  }

  /** Returns the permit of a call that the server has responded to. */
  void responded(int permit, long now, long latencyNanos, long timeoutNanos) {
    responses.responded(now, latencyNanos, timeoutNanos);
    gate.leave(permit, now, latencyNanos, timeoutNanos, Signal.RESPONSE);
  }

  /** Returns the permit of a call whose client ran out of time. */
  void timedOut(int permit, long now, long latencyNanos) {
    if (responses.timedOut(now, latencyNanos, TIMEOUT_MAX, permit)) {
      gate.leave(permit, now, latencyNanos, latencyNanos, Signal.TIMEOUT);
    } else {
      gate.cancel(now);
    }
  }
}
