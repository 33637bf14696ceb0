package io.quorate.core.tx.runtime;

import io.quorate.core.tx.TxId;

/** Thrown when a transaction ID is already in use with a different definition or input. */
public final class ReusedIdException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /**
   * For the coordinators' own use.
   *
   * @hidden
   */
  public ReusedIdException(TxId tx, String what) {
    super(
        "transaction %s exists with %s; use a new id, or repeat the start with the same definition and input"
            .formatted(tx, what));
  }
}
