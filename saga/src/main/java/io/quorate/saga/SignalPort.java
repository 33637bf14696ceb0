package io.quorate.saga;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;

/**
 * The protocol's access to its coordinator's signals, which keeps it independent of the runtime.
 */
interface SignalPort {

  String TIMED_OUT = "the wait has timed out";

  /**
   * Returns whether signals are first committed to write-once slots in the database, and delivered
   * to their saga later; see {@link Signals}.
   */
  boolean hasSlots();

  /**
   * Tries to record a wait's timeout in its slot. Returns {@code Ok} with the signal if one was
   * stored first, and {@code No} if the timeout stands.
   */
  Verdict closeSlot(TxId tx, SagaLedger ledger, String step);

  /** Durably sends an operator's signal. */
  void sendAsOperator(TxId tx, String step, byte[] value, String by, String why);
}
