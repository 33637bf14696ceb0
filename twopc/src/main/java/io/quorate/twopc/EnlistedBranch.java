package io.quorate.twopc;

import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the protocol's calls to a {@link Branch}. A call that has timed out may still be using
 * the connection, in which case the next call returns {@code Ongoing} and is repeated later.
 */
final class EnlistedBranch {
  private static final Verdict BUSY = new Verdict.Ongoing(Duration.ofMillis(50));

  private static final Duration FINISH_WAIT = Duration.ofSeconds(5);

  private final Branch branch;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Whether a one-phase commit was sent, so that calls only look up its outcome. */
  private volatile boolean inDoubt;

  /** The outcome of the one-phase commit, if it is known without a lookup. */
  private volatile @Nullable Verdict commitResult;

  /** Completes when the second phase has a definite result, or the branch votes read-only. */
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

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
          inDoubt
              ? asResponse(phase, readBack())
              : switch (phase) {
                case TRY -> branch.prepare();
                case CONFIRM -> branch.commit(attempt);
                case CANCEL -> branch.rollback(attempt);
              };
      if (verdict instanceof Verdict.Conflict
          || (verdict instanceof Verdict.Ok ok && ok.result().length == 0)) {
        finished.complete(true);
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
   * Converts the outcome of a one-phase commit to the response to a call. An undeterminable outcome
   * votes yes, so that the second phase reports a hazard. In the first phase, the protocol would
   * treat a conflict as a refusal and abort.
   */
  static Verdict asResponse(Phase phase, Verdict commitResult) {
    return switch (commitResult) {
      case Verdict.Conflict unknowable when phase == Phase.TRY -> new Verdict.Ok(new byte[] {1});
      case Verdict.No(String reason) when phase == Phase.CONFIRM -> new Verdict.Conflict(reason);
      case Verdict.No no when phase == Phase.CANCEL -> Branch.NOTHING;
      case Verdict.Ok ok when phase == Phase.CANCEL -> new Verdict.Conflict("it has committed");
      default -> commitResult;
    };
  }

  /** See {@link EnlistedConnection#commitOrder}. */
  int commitOrder() {
    EnlistedConnection enlisted = branch.enlistedConnection();
    return enlisted == null ? 0 : enlisted.commitOrder();
  }

  boolean isFinished() {
    return finished.isDone();
  }

  /** Waits a few seconds for the second phase; returns whether it ended. */
  boolean awaitFinished(Scheduler scheduler) {
    scheduler.awaitInterruptibly(finished, FINISH_WAIT);
    return isFinished();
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
}
