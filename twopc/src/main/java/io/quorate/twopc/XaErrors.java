package io.quorate.twopc;

import io.quorate.core.internal.tx.call.Causes.Mark;
import io.quorate.core.tx.Verdict;
import java.io.IOException;
import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the error codes of XA resources, as far as they are reliable.
 *
 * <p>An unchecked exception or {@code Error} from a driver, a pool or an XA resource counts as a
 * lost connection. Before the decision the transaction is rolled back; after it, the commit of that
 * branch is retried.
 *
 * <p>After a commit fails, a branch that is not listed counts as committed, unless the error was
 * {@code XAER_RMERR} or a rollback code. Those errors result in {@code Hazard}, except when they
 * were caused by a lost connection. So does {@code XAER_NOTA} (unknown branch) on the original
 * connection's first commit.
 */
final class XaErrors {

  private XaErrors() {}

  /** Returns whether a verdict of {@link #finish} means that the branch is still prepared. */
  static boolean isStillPrepared(Verdict verdict) {
    return verdict instanceof Verdict.Unknown(String cause) && Mark.STILL_PREPARED.isOn(cause);
  }

  /**
   * Treats anything but an XA error as a failure of the resource, which leaves the result unknown.
   */
  static XAException asXaError(Throwable thrown) {
    if (thrown instanceof XAException reported) {
      return reported;
    }
    XAException failure = new XAException(thrown.toString());
    failure.errorCode = XAException.XAER_RMFAIL;
    return failure;
  }

  /** Returns whether the error is one of the {@code XA_RB*} codes, which report a rollback. */
  static boolean isRolledBack(XAException failed) {
    return failed.errorCode >= XAException.XA_RBBASE && failed.errorCode <= XAException.XA_RBEND;
  }

  /**
   * Returns whether the error of a commit indicates a rollback. For a prepared branch, the caller
   * must also check that it is no longer listed. Drivers use XAER_RMERR for a lost connection too,
   * which is recognized by its cause.
   */
  static boolean claimsRollback(XAException failed) {
    return isRolledBack(failed)
        || (failed.errorCode == XAException.XAER_RMERR
            && !(failed.getCause() instanceof IOException)
            && !(failed.getCause() instanceof SQLException cause
                && Statements.isOutcomeUnknown(cause)));
  }

  /**
   * Returns whether the resource does not recognize the Xid. MariaDB reports this as XAER_OUTSIDE
   * if autocommit is off.
   */
  static boolean isUnknownBranch(XAException failed) {
    return failed.errorCode == XAException.XAER_NOTA
        || failed.errorCode == XAException.XAER_OUTSIDE;
  }

  static String text(XAException failed) {
    String code =
        switch (failed.errorCode) {
          case XAException.XA_HEURCOM -> "XA_HEURCOM";
          case XAException.XA_HEURRB -> "XA_HEURRB";
          case XAException.XA_HEURMIX -> "XA_HEURMIX";
          case XAException.XA_HEURHAZ -> "XA_HEURHAZ";
          case XAException.XA_RETRY -> "XA_RETRY";
          case XAException.XAER_NOTA -> "XAER_NOTA";
          case XAException.XAER_RMERR -> "XAER_RMERR";
          case XAException.XAER_RMFAIL -> "XAER_RMFAIL";
          default -> "XA error " + failed.errorCode;
        };
    String message = failed.getMessage();
    return message == null ? code : code + ": " + message;
  }

  /**
   * Returns the verdict for a heuristic outcome, or {@code null} for any other error. If the
   * outcome matches the decision, this also calls {@link XAResource#forget}.
   */
  static @Nullable Verdict heuristic(
      XAResource resource, Xid xid, boolean commit, XAException failed) {
    return switch (failed.errorCode) {
      case XAException.XA_HEURCOM ->
          commit ? forget(resource, xid) : new Verdict.Conflict("it has committed by itself");
      case XAException.XA_HEURRB ->
          commit
              ? new Verdict.Conflict(Mark.HAS_ROLLED_BACK.with(" by itself"))
              : forget(resource, xid);
      case XAException.XA_HEURMIX ->
          new Verdict.Conflict("it has committed a part and rolled back a part by itself");
      case XAException.XA_HEURHAZ ->
          new Verdict.Conflict("it may have committed or rolled back by itself");
      default -> null;
    };
  }

  private static Verdict forget(XAResource resource, Xid xid) {
    try {
      resource.forget(xid);
    } catch (Throwable kept) {
      // Harmless: the resource only keeps its record of the branch longer than necessary.
      return Branch.NOTHING;
    }
    return Branch.NOTHING;
  }

  /** Returns whether the resource lists the branch as prepared. */
  static boolean holds(XAResource resource, BranchId id) throws XAException {
    return find(resource, id) != null;
  }

  /** Lists the prepared branches. Tolerates a resource that returns {@code null} for none. */
  static Xid[] prepared(XAResource resource) throws XAException {
    Xid[] listed = resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
    return listed == null ? new Xid[0] : listed;
  }

  /** Returns the resource's own Xid for a branch, or {@code null} if it is not prepared there. */
  static @Nullable Xid find(XAResource resource, BranchId id) throws XAException {
    for (Xid xid : prepared(resource)) {
      if (id.equals(BranchId.of(xid))) {
        return xid;
      }
    }
    return null;
  }

  /**
   * Commits or rolls back a prepared branch. After an inconclusive error, the list of prepared
   * branches determines the verdict. A missing branch counts as committed only from the second
   * attempt, because a server may take a moment to list the branches of a lost connection.
   */
  static Verdict finish(XAResource resource, BranchId id, boolean commit, int attempt)
      throws XAException {
    return finish(resource, id, find(resource, id), commit, attempt);
  }

  /** Finishes a branch for which {@link #find} has just returned {@code listed}. */
  static Verdict finish(
      XAResource resource, BranchId id, @Nullable Xid listed, boolean commit, int attempt)
      throws XAException {
    String errorText;
    boolean rolledBack;
    // XAER_RMERR indicates a rollback only if the branch was listed before the call. Otherwise an
    // earlier attempt may have committed it.
    boolean wasListed = commit && listed != null;
    // Prefer the Xid object that the resource has listed. A driver that pins branches to
    // connections would route this library's Xid to the original connection, which may be lost.
    Xid xid = listed == null ? id.xid() : listed;
    try {
      if (commit) {
        resource.commit(xid, false);
      } else {
        resource.rollback(xid);
      }
      return Branch.NOTHING;
    } catch (XAException failed) {
      Verdict heuristic = heuristic(resource, xid, commit, failed);
      if (heuristic != null) {
        return heuristic;
      }
      rolledBack = wasListed ? claimsRollback(failed) : isRolledBack(failed);
      errorText = text(failed);
    }
    if (holds(resource, id)) {
      return new Verdict.Unknown(Mark.STILL_PREPARED.with(errorText));
    }
    if (!commit) {
      return Branch.NOTHING;
    }
    if (rolledBack) {
      return new Verdict.Conflict(Mark.WAS_ROLLED_BACK.with(": " + errorText));
    }
    return attempt > 1
        ? Branch.NOTHING
        : new Verdict.Unknown("not found, which is looked at once more: " + errorText);
  }
}
