package io.quorate.twopc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Inspects a transaction before its commit: whether it may commit, which branches have written, and
 * whether the commit may block on a database.
 *
 * <p>The <em>last resource</em> is a branch in the database that holds the coordinator's log; it is
 * not prepared, and its local commit also stores the decision.
 */
final class PreCommitChecks {
  private final Branches branches;
  private final TwoPhaseConfig config;
  private final boolean hasLastResource;

  PreCommitChecks(Branches branches, TwoPhaseConfig config, boolean hasLastResource) {
    this.branches = branches;
    this.config = config;
    this.hasLastResource = hasLastResource;
  }

  /**
   * Returns whether the commit may block on a database, and so must run on another thread for the
   * caller's wait to be bounded. It can stay on the caller's thread if the runtime makes all
   * database calls on its own threads, or if the transaction uses no database that is registered
   * with the coordinator.
   */
  boolean mayBlock(TwoPhaseTransaction tx) {
    boolean hasDatabase = false;
    boolean runtimeMakesAllCalls =
        config.parallel() && !needsReadOnlyCheck(tx.parts()) && tx.rollbackReason() == null;
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      hasDatabase |= enlisted != null || branches.hasXa();
      runtimeMakesAllCalls &=
          enlisted != null && !enlisted.guard().needsCheck() && enlisted.guard().failure() == null;
    }
    return hasDatabase && !runtimeMakesAllCalls;
  }

  /** Returns the reason why the transaction must roll back, or {@code null} if it may commit. */
  static @Nullable RollbackReason rollbackReason(TwoPhaseTransaction tx) throws SQLException {
    String marked = tx.rollbackReason();
    if (marked != null) {
      return RollbackReason.of(marked);
    }
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      if (enlisted == null) {
        continue;
      }
      enlisted.revoke();
      SQLException failure = enlisted.guard().failure();
      if (failure != null) {
        return new RollbackReason(
            part.name() + ": " + TransactionGuard.ABORTED, String.valueOf(failure.getMessage()));
      }
      if (enlisted.guard().wasEndedByApplication(false)) {
        return RollbackReason.of(part.name() + " was ended by the application");
      }
    }
    return null;
  }

  /**
   * Returns whether the databases must be queried for read-only branches before a strategy is
   * chosen. Plain two-phase commit can skip that once two branches are known to have written.
   */
  private boolean needsReadOnlyCheck(EnlistedBranch[] all) {
    int knownWriters = 0;
    for (EnlistedBranch part : all) {
      knownWriters += part.branch().isKnownToHaveWritten() ? 1 : 0;
    }
    return config.answerEarly() || hasLastResource || knownWriters < 2;
  }

  /**
   * Returns the branches that may have written, in commit order. Plain two-phase commit stops
   * checking after two writers, because the votes identify any other read-only branches.
   */
  EnlistedBranch[] writers(EnlistedBranch[] all) throws SQLException {
    int writersToVerify =
        config.answerEarly() || hasLastResource ? all.length : needsReadOnlyCheck(all) ? 2 : 0;
    List<EnlistedBranch> writers = new ArrayList<>(all.length);
    for (EnlistedBranch part : all) {
      Branch branch = part.branch();
      // The last resource commits first. If it has only locked rows, treat it as a reader, so that
      // it keeps those locks until the writers have committed.
      if (writers.size() >= writersToVerify
          || (hasLastResource && !config.answerEarly() && branch.isKnownToHaveWritten())
          || !(branch.hasOnlyRead()
              || (branches.isLastResource(branch) && ((PostgresBranch) branch).hasOnlyLocked()))) {
        writers.add(part);
      }
    }
    writers.sort(Comparator.comparingInt(EnlistedBranch::commitOrder));
    return writers.toArray(EnlistedBranch[]::new);
  }
}
