package io.quorate.core.tx.machine;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import java.util.List;

/** The records of a transaction do not fit the protocol that should recover it. */
public final class UnreadableHistoryException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isNotRegistered;

  public UnreadableHistoryException(String message) {
    this(message, false);
  }

  private UnreadableHistoryException(String message, boolean isNotRegistered) {
    super(message);
    this.isNotRegistered = isNotRegistered;
  }

  /** For sound records whose definition, or its version, this process lacks. */
  public static UnreadableHistoryException notRegistered(String message) {
    return new UnreadableHistoryException(message, true);
  }

  /** What callers are told: pending until the missing definition is deployed, or else parked. */
  public Outcome<byte[]> toOutcome(TxId tx) {
    String why = String.valueOf(getMessage());
    return isNotRegistered
        ? new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of(why))
        : new Outcome.Parked<>(tx, "", why, 0);
  }
}
