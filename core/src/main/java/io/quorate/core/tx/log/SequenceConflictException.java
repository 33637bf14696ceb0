package io.quorate.core.tx.log;

import io.quorate.core.tx.TxId;

/**
 * Thrown when another writer has appended to the transaction first, or the transaction has ended.
 * Read the transaction and decide again.
 */
public final class SequenceConflictException extends TransactionLogException {
  private static final long serialVersionUID = 1;

  public SequenceConflictException(TxId tx, int seq, int expected) {
    this(
        "transaction %s: cannot append record %d, because the next record must be %d; read the transaction again"
            .formatted(tx, seq, expected));
  }

  private SequenceConflictException(String message) {
    super(message);
  }

  /**
   * Creates the exception for a {@code BEGIN} whose ID is already in use, when the existing
   * transaction's sequence number is unknown.
   */
  public static SequenceConflictException begun(TxId tx) {
    return new SequenceConflictException(
        "transaction %s already exists, so it cannot begin again".formatted(tx));
  }

  /**
   * Creates the exception for an attempt to append record {@code seq} to a transaction that has
   * ended.
   */
  public static SequenceConflictException ended(TxId tx, int seq) {
    return new SequenceConflictException(
        "transaction %s: cannot append record %d, because the transaction has ended"
            .formatted(tx, seq));
  }
}
