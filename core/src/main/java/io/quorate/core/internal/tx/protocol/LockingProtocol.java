package io.quorate.core.internal.tx.protocol;

import java.time.Instant;
import java.util.List;

/**
 * A protocol whose transactions poll for semantic locks, and can skip their backoff when a lock is
 * released. Both methods are pure functions.
 *
 * @param <S> the protocol's state
 */
public interface LockingProtocol<S> {
  /** Returns the locks that the log has denied to the transaction, and that it still requests. */
  List<String> awaitedLocks(S state);

  /**
   * Returns a state that requests the lock with its next input, and restarts its backoff if that
   * request is denied. No record reflects the change.
   */
  S withoutBackoff(S state, String lock, Instant now);
}
