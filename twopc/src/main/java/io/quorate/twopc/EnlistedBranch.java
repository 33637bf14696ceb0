package io.quorate.twopc;

import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A branch that is used by one call at a time. A call that has run out of time may still use the
 * connection when the next one comes: the next one waits.
 */
final class EnlistedBranch {
  private static final Verdict BUSY = new Verdict.Ongoing(Duration.ofMillis(50));

  private static final int FINISH_SECONDS = 5;

  private final Branch branch;
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Whether it was committed without a first phase, with an unknown result. */
  private volatile boolean inDoubt;

  /** That result, once it is known. */
  private volatile @Nullable Verdict fate;

  /** Opens when its second phase has a definite answer, or it needs none. */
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

  /** Marks it: its outcome has to be read back. */
  void isInDoubt() {
    inDoubt = true;
  }

  /** Does what the coordinator asks. */
  Verdict perform(Phase phase, int attempt) {
    if (!busy.compareAndSet(false, true)) {
      return BUSY;
    }
    try {
      Verdict verdict =
          switch (phase) {
            case TRY -> inDoubt ? vote(readBack()) : branch.prepare();
            case CONFIRM -> inDoubt ? done(readBack()) : branch.commit(attempt);
            case CANCEL -> inDoubt ? undone(readBack()) : branch.rollback(attempt);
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

  /** The result of its commit without a first phase is known, and only has to be logged. */
  void know(Verdict result) {
    fate = result;
  }

  private Verdict readBack() {
    Verdict known = fate;
    return known == null ? branch.readBack() : known;
  }

  /** A conflict in the first phase would count as a refusal: it is reported in the second. */
  private static Verdict vote(Verdict fate) {
    return fate instanceof Verdict.Conflict ? new Verdict.Ok(new byte[] {1}) : fate;
  }

  /** The verdict for a transaction that is to be done, from the result of a branch's commit. */
  static Verdict done(Verdict fate) {
    return fate instanceof Verdict.No(String reason) ? new Verdict.Conflict(reason) : fate;
  }

  /** See {@link EnlistedConnection#commitOrder}. */
  int commitOrder() {
    EnlistedConnection pinned = branch.enlistedConnection();
    return pinned == null ? 0 : pinned.commitOrder();
  }

  boolean isFinished() {
    return finished.getCount() == 0;
  }

  /** Waits a while for its second phase; returns whether that is over. */
  boolean awaitFinished() {
    try {
      return finished.await(FINISH_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException timeIsUp) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** As {@link Branch#detach}, unless a call is using the connection. */
  void detach() {
    if (busy.compareAndSet(false, true)) {
      try {
        branch.detach();
      } finally {
        busy.set(false);
      }
    }
  }

  /** Commits without a first phase. */
  Verdict commitDirectly() {
    try {
      return branch.commitDirectly();
    } catch (Throwable broken) {
      return new Verdict.Unknown(broken.toString());
    }
  }

  /** The verdict for a transaction that is to be undone, from the result of a branch's commit. */
  static Verdict undone(Verdict fate) {
    return switch (fate) {
      case Verdict.Ok ok -> new Verdict.Conflict("it has committed");
      case Verdict.No no -> Branch.NOTHING;
      case Verdict.Ongoing ongoing -> ongoing;
      case Verdict.Conflict conflict -> conflict;
      case Verdict.Unknown unknown -> unknown;
    };
  }
}
