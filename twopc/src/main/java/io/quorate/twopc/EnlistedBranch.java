package io.quorate.twopc;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the protocol's calls to a {@link Branch}. A call that has timed out may still be using
 * the connection, in which case the next call returns {@code Ongoing} and is repeated later.
 */
final class EnlistedBranch {
  private static final Verdict BUSY = new Verdict.Ongoing(Duration.ofMillis(50));

  private static final int FINISH_SECONDS = 5;

  private final Branch branch;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Whether a one-phase commit was sent, so that calls only look up its outcome. */
  private volatile boolean inDoubt;

  /** The outcome of the one-phase commit, if it is known without a lookup. */
  private volatile @Nullable Verdict commitResult;

  /** Released when the second phase has a definite result, or the branch votes read-only. */
  private final CountDownLatch finished = new CountDownLatch(1);

  EnlistedBranch(Branch branch) {
    this.branch = branch;
  }

  Branch branch() {
    return branch;
  }

  String name() {
    return branch.id().branch();
  }

  /** Makes later calls look up the outcome of the one-phase commit. */
  void markInDoubt() {
    inDoubt = true;
  }

  /** Prepares (try), commits (confirm) or rolls back (cancel) the branch. */
  Verdict perform(Phase phase, int attempt) {
    if (!busy.compareAndSet(false, true)) {
      return BUSY;
    }
    try {
      Verdict verdict =
          switch (phase) {
            case TRY -> inDoubt ? vote(readBack()) : branch.prepare();
            case CONFIRM -> inDoubt ? asConfirmResult(readBack()) : branch.commit(attempt);
            case CANCEL -> inDoubt ? asCancelResult(readBack()) : branch.rollback(attempt);
          };
      if (verdict instanceof Verdict.Conflict
          || (verdict instanceof Verdict.Ok ok && ok.result().length == 0)) {
        finished.countDown();
      }
      return verdict;
    } catch (Throwable broken) {
      return new Verdict.Unknown(broken.toString());
    } finally {
      busy.set(false);
    }
  }

  /** Supplies the outcome of the one-phase commit, so that the protocol only has to log it. */
  void setCommitResult(Verdict result) {
    commitResult = result;
  }

  /** Returns the outcome of the one-phase commit, querying the database if necessary. */
  private Verdict readBack() {
    Verdict known = commitResult;
    return known == null ? branch.readBack() : known;
  }

  /**
   * Converts the outcome of a one-phase commit to a vote. An undeterminable outcome votes yes, so
   * that the second phase reports a hazard. In the first phase, the protocol would treat a conflict
   * as a refusal and abort.
   */
  private static Verdict vote(Verdict commitResult) {
    return commitResult instanceof Verdict.Conflict ? new Verdict.Ok(new byte[] {1}) : commitResult;
  }

  /** Converts the outcome of a one-phase commit to the response to a confirm. */
  static Verdict asConfirmResult(Verdict commitResult) {
    return commitResult instanceof Verdict.No(String reason)
        ? new Verdict.Conflict(reason)
        : commitResult;
  }

  /** See {@link EnlistedConnection#commitOrder}. */
  int commitOrder() {
    EnlistedConnection enlisted = branch.enlistedConnection();
    return enlisted == null ? 0 : enlisted.commitOrder();
  }

  boolean isFinished() {
    return finished.getCount() == 0;
  }

  /**
   * Waits up to {@value #FINISH_SECONDS} seconds for the second phase; returns whether it ended.
   */
  boolean awaitFinished() {
    try {
      return finished.await(FINISH_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Calls {@link Branch#detach}, unless another call is using the connection. */
  void detach() {
    if (busy.compareAndSet(false, true)) {
      try {
        branch.detach();
      } finally {
        busy.set(false);
      }
    }
  }

  Verdict commitOnePhase() {
    try {
      return branch.commitOnePhase();
    } catch (Throwable broken) {
      return new Verdict.Unknown(broken.toString());
    }
  }

  /** Converts the outcome of a one-phase commit to the response to a cancel. */
  static Verdict asCancelResult(Verdict commitResult) {
    return switch (commitResult) {
      case Verdict.Ok ok -> new Verdict.Conflict("it has committed");
      case Verdict.No no -> Branch.NOTHING;
      case Verdict.Ongoing ongoing -> ongoing;
      case Verdict.Conflict conflict -> conflict;
      case Verdict.Unknown unknown -> unknown;
    };
  }
}
