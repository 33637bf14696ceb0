package io.quorate.core.tx.runtime;

import io.quorate.core.tx.TxId;

/**
 * Thrown when a transaction is not started because too many are already in flight (see {@link
 * RuntimeConfig#liveMax}). Retry later.
 */
public final class OverloadedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * For the coordinators' own use.
   *
   * @hidden
   */
  public OverloadedException(TxId tx, int liveMax) {
    super(
        "transaction %s was not begun: %d are in flight (liveMax); try again later"
            .formatted(tx, liveMax),
        null,
        false,
        false);
  }
}
