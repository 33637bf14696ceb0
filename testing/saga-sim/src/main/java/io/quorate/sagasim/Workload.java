package io.quorate.sagasim;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.sagasim.log.SimDatabase;
import io.quorate.sagasim.log.SimLog;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/** The clients, participants and checks of one kind of coordinator. */
interface Workload {
  /** The kinds, as named on the command line. */
  enum Kind {
    SAGA,
    TCC,
    TWOPC
  }

  /** One build of the application. The cluster replaces the replicas of any other instance. */
  interface Deployment {
    /** Opens the coordinator of a replica. */
    AutoCloseable open(Replica replica, SimLog log, RuntimeConfig config) throws EpochHeldException;

    default int version() {
      return 1;
    }
  }

  /** Schedules the clients, and returns the first deployment. */
  Deployment start();

  /** Returns the next deployment while faults occur, or empty to keep the present one. */
  Optional<Deployment> next();

  /** Reports that the history of a transaction has grown. */
  void onCommit(TxId tx, Replica writer);

  /** Reports that a coordinator is about to receive the result of a background call. */
  default void beforeResult(BranchRef ref, Verdict verdict) {}

  /** Reports that a replica has processed or queued that result, and which calls remain. */
  default void afterResult(Replica replica, BranchRef ref, Collection<BranchRef> inFlight) {}

  void onFailover(SimDatabase.Loss loss);

  /**
   * Returns whether a transaction has lost no records, and this replica's release can read them
   * all.
   */
  boolean isReadable(TxId tx, Replica replica);

  /** Returns whether the committed history has ever parked a branch. */
  boolean wasParked(TxId tx);

  /** Notes that a replica has reported success while its clock may have been behind. */
  default void onDoneWithStaleClock(TxId tx) {}

  /**
   * Runs every second once the faults have stopped, and returns whether all work is finished.
   *
   * @param healthySince since when all replicas have run the same deployment
   */
  boolean settle(Instant healthySince);

  /** Makes the final checks, and counts the outcomes. */
  void finish();

  /** Returns the transactions that no coordinator has a reason to keep in memory. */
  Set<TxId> ended();
}
