package io.quorate.core.internal.tx.host;

import io.quorate.core.internal.tx.ownership.Tenure;
import io.quorate.core.tx.log.EpochHeldException;

/** A strategy for obtaining a {@link Tenure}, which is the right to write to a log. */
interface Acquisition {
  /**
   * Returns a tenure whose background work has not started.
   *
   * @throws EpochHeldException if another coordinator holds the log alone
   */
  Tenure acquire(Tenure.Setup setup) throws EpochHeldException;

  /** Returns whether other processes run transactions at the same time. */
  default boolean hasPeers() {
    return false;
  }
}
