package io.quorate.core.internal.tx.protocol;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.TransactionProtocol;
import io.quorate.core.tx.machine.Transition;
import java.util.Map;

/**
 * Implemented by a protocol that records which operator has cancelled a transaction.
 *
 * @param <S> the protocol's state
 */
public interface AuditedProtocol<S> extends TransactionProtocol<S> {
  /**
   * Applies an input.
   *
   * @param by the operator of an {@link Input.Cancel}; empty if the application has requested it
   */
  Transition<S> step(S state, Input input, String by, Map<String, TxId> busyLocks);

  @Override
  default Transition<S> step(S state, Input input, Map<String, TxId> busyLocks) {
    return step(state, input, "", busyLocks);
  }
}
