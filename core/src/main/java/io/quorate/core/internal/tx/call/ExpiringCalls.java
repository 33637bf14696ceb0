package io.quorate.core.internal.tx.call;

import io.quorate.core.tx.machine.Call;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Instant;

/**
 * Implemented by a protocol whose idempotency keys can expire while a call waits for a limit.
 *
 * @param <S> the protocol's state
 */
public interface ExpiringCalls<S> extends TransactionProtocol<S> {
  /**
   * Returns whether a call repeats a request whose key may be invalid when it arrives. The runtime
   * then reports {@code Ongoing} instead of sending it, and the protocol must find the same expiry
   * before it polls. Pure.
   */
  boolean hasExpiredKey(S state, Call call, Instant now);
}
