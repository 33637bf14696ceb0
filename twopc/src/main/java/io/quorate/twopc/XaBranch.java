package io.quorate.twopc;

import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * A branch of an XA resource. Uses the resource that did the work: some databases let no other
 * connection end a branch while its own is open, and some roll it back when that is closed.
 */
final class XaBranch implements Branch {
  private static final Verdict HELD = new Verdict.Ok(new byte[] {1});

  /** The owner of the connection; can also end the branch by other connections. */
  interface Home {
    /** The branch has ended: the connection is free. */
    void free();

    /** The branch has ended elsewhere, or never will: the connection cannot be reused. */
    void drop();

    /** Another coordinator will end the branch, which may be prepared. */
    void leave();

    /** Whether other connections list the branch as prepared. */
    boolean holds(BranchId id) throws SQLException;

    /** Ends a prepared branch by other connections. */
    Verdict finish(BranchId id, boolean commit, int attempt);
  }

  private final BranchId id;
  private final String participant;
  private final XAResource resource;
  private final Xid xid;
  private final Home home;
  private final @Nullable EnlistedConnection pinned;
  private final @Nullable PostgresResource postgres;

  /** Whether the driver's {@code autosave} is changed while the resource works for the branch. */
  private boolean showsErrors;

  /** Whether the resource's work belongs to the branch now. */
  private boolean associated = true;

  private boolean suspended;

  private boolean prepared;
  private boolean over;

  /** Whether an earlier attempt has no known result. */
  private volatile boolean mayHaveCommitted;

  /** A reader is not prepared, because MySQL would release its locks at that point. */
  private volatile boolean isReader;

  private final AtomicBoolean isReleased = new AtomicBoolean();

  /** The conflict to report, unless the branch turns out to be still prepared. */
  private String denial = "";

  /** Of a branch that was started. */
  XaBranch(
      BranchId id,
      Xid xid,
      String participant,
      XAResource resource,
      Home home,
      @Nullable EnlistedConnection pinned) {
    this.id = id;
    this.xid = xid;
    this.participant = participant;
    this.resource = resource;
    this.home = home;
    this.pinned = pinned;
    postgres = PostgresResource.behind(resource);
    showErrors();
  }

  /** Errors on a connection of our own are seen where they happen. */
  private void showErrors() {
    showsErrors = pinned == null && postgres != null && postgres.showErrors();
  }

  @Override
  public BranchId id() {
    return id;
  }

  @Override
  public String participant() {
    return participant;
  }

  @SuppressWarnings(
      "ReferenceEquality") // A resource is a connection: one that equals it is not it.
  boolean isOf(XAResource other) {
    return resource == other;
  }

  @Override
  public Connection connection() throws SQLException {
    if (pinned == null) {
      throw new SQLException(
          "no connection is available: the application owns the enlisted resource");
    }
    return pinned.view();
  }

  /** Ends the association, as {@code flag} of {@link XAResource#end} says. */
  void end(int flag) throws XAException {
    boolean suspend = flag == XAResource.TMSUSPEND;
    if (associated || (suspended && !suspend)) {
      associated = false;
      suspended = suspend;
      if (showsErrors && postgres != null) {
        showsErrors = false;
        postgres.hideErrorsAgain();
      }
      resource.end(xid, flag);
    }
  }

  /** Begins it again. */
  void resume() throws XAException {
    if (!associated) {
      resource.start(xid, suspended ? XAResource.TMRESUME : XAResource.TMJOIN);
      associated = true;
      suspended = false;
      showErrors();
    }
  }

  @Override
  public @Nullable EnlistedConnection enlistedConnection() {
    return pinned;
  }

  @Override
  public boolean isWorking() {
    return !prepared && !over && !isReader;
  }

  /** From now on, a branch that is no longer prepared counts as committed. */
  void assumeCommitSent() {
    mayHaveCommitted = true;
  }

  @Override
  public boolean hasOnlyRead() throws SQLException {
    if (isWorking() && pinned != null && pinned.hasOnlyRead()) {
      try {
        end(XAResource.TMSUCCESS);
      } catch (XAException rolledBack) {
        throw new SQLException(XaAnswers.text(rolledBack), rolledBack);
      }
      isReader = true;
    }
    return isReader;
  }

  @Override
  public boolean needsRelease() {
    return isReader && !isReleased.get();
  }

  @Override
  public void release(boolean commit) {
    if (isReader && !isReleased.getAndSet(true)) {
      Verdict unused = commit ? commitDirectly() : finish(false, 1);
    }
  }

  /** Ends the work before a commit; returns why that failed, or {@code null}. */
  private @Nullable Verdict endWork(boolean isOnePhase) {
    String refusal;
    try {
      if (pinned != null) {
        pinned.session().beforeCommit();
      }
      end(XAResource.TMSUCCESS);
      if (isOnePhase && pinned == null && postgres != null) {
        // After an error that the application has ignored, the driver's commit is a rollback that
        // reports success. The query for prepared branches fails in such a transaction.
        boolean unused = XaAnswers.holds(postgres.driver(), id);
      }
      return null;
    } catch (XAException failed) {
      refusal = XaAnswers.text(failed);
    } catch (SQLException failed) {
      refusal = String.valueOf(failed.getMessage());
    } catch (Throwable failed) {
      refusal = failed.toString();
    }
    Verdict unused = rollback(1);
    return new Verdict.No(refusal);
  }

  private Verdict ended(Verdict verdict) {
    over = true;
    if (pinned != null) {
      pinned.over();
    }
    home.free();
    return verdict;
  }

  @Override
  public Verdict prepare() {
    try {
      if (hasOnlyRead()) {
        return NOTHING;
      }
    } catch (SQLException failed) {
      Verdict unused = rollback(1);
      return new Verdict.No(String.valueOf(failed.getMessage()));
    }
    Verdict refused = endWork(false);
    if (refused != null) {
      return refused;
    }
    try {
      if (resource.prepare(xid) == XAResource.XA_RDONLY) {
        return ended(NOTHING);
      }
      // PostgreSQL's driver votes yes for a transaction that an error has rolled back.
      if (postgres != null && !isPreparedAt(postgres)) {
        return ended(new Verdict.No("it was rolled back by an earlier error"));
      }
      prepared = true;
      return HELD;
    } catch (Throwable thrown) {
      XAException failed = XaAnswers.asXaError(thrown);
      if (XaAnswers.isRolledBack(failed)) {
        return ended(new Verdict.No(XaAnswers.text(failed)));
      }
      prepared = true; // Unknown: the rollback checks whether it is prepared.
      return new Verdict.Unknown(XaAnswers.text(failed));
    }
  }

  /** A wrapper may give the driver other ids: then only it can tell. */
  private boolean isPreparedAt(PostgresResource found) throws XAException {
    return XaAnswers.holds(found.driver(), id) || XaAnswers.holds(resource, id);
  }

  @Override
  public Verdict commit(int attempt) {
    return finish(true, attempt);
  }

  @Override
  public Verdict rollback(int attempt) {
    release(false);
    if (over || isReader) {
      return NOTHING;
    }
    if (pinned != null && !prepared) {
      try {
        pinned.session().beforeRollback();
      } catch (Throwable notCleaned) {
        pinned.session().spoil();
      }
    }
    try {
      end(XAResource.TMFAIL);
    } catch (Throwable marked) {
      // It is to be rolled back anyway.
      associated = false;
    }
    return finish(false, attempt);
  }

  private Verdict finish(boolean commit, int attempt) {
    if (over) {
      return home.finish(id, commit, attempt); // Its connection may serve another transaction.
    }
    if (!denial.isEmpty()) {
      return checkDenial(attempt);
    }
    try {
      if (commit) {
        resource.commit(xid, false);
      } else {
        resource.rollback(xid);
      }
      return ended(NOTHING);
    } catch (Throwable thrown) {
      XAException failed = XaAnswers.asXaError(thrown);
      Verdict heuristic = XaAnswers.heuristic(resource, xid, commit, failed);
      if (heuristic != null) {
        return ended(heuristic);
      }
      boolean isRolledBack = XaAnswers.isRolledBack(failed);
      if (!prepared || (isRolledBack && !commit)) {
        return dropped(NOTHING);
      }
      if (commit && (mayHaveCommitted ? isRolledBack : XaAnswers.claimsRollback(failed))) {
        denial = "it was rolled back: " + XaAnswers.text(failed);
        return checkDenial(attempt);
      }
      if (commit && !mayHaveCommitted && XaAnswers.isUnknownBranch(failed)) {
        // If another coordinator has committed it, this one is fenced and cannot log the conflict.
        denial =
            "it was ended outside of this coordinator; check whether its rows are there: "
                + XaAnswers.text(failed);
        return checkDenial(attempt);
      }
    }
    return finishByOthers(commit, attempt);
  }

  /** A branch that is still listed was not rolled back, whatever the error said. */
  private Verdict checkDenial(int attempt) {
    try {
      if (!isListed()) {
        return dropped(new Verdict.Conflict(denial));
      }
    } catch (SQLException away) {
      return new Verdict.Unknown(denial + "; " + away.getMessage());
    }
    denial = "";
    return finishByOthers(true, attempt);
  }

  private boolean isListed() throws SQLException {
    try {
      return XaAnswers.holds(resource, id);
    } catch (Throwable broken) {
      return home.holds(id);
    }
  }

  private Verdict finishByOthers(boolean commit, int attempt) {
    Verdict verdict = home.finish(id, commit, attempt);
    mayHaveCommitted = !XaAnswers.isStillPrepared(verdict);
    return verdict instanceof Verdict.Ok || verdict instanceof Verdict.Conflict
        ? dropped(verdict)
        : verdict;
  }

  private Verdict dropped(Verdict verdict) {
    over = true;
    home.drop();
    return verdict;
  }

  @Override
  public Verdict commitDirectly() {
    Verdict refused = endWork(true);
    if (refused != null) {
      return refused;
    }
    try {
      resource.commit(xid, true);
      return ended(NOTHING);
    } catch (Throwable thrown) {
      XAException failed = XaAnswers.asXaError(thrown);
      Verdict heuristic = XaAnswers.heuristic(resource, xid, true, failed);
      if (heuristic != null) {
        return ended(heuristic);
      }
      return dropped(
          XaAnswers.claimsRollback(failed)
                  || (failed.getCause() instanceof SQLException cause
                      && SqlFailures.commitWasRefused(cause))
                  || failed.errorCode == XAException.XAER_NOTA
              ? new Verdict.No(XaAnswers.text(failed))
              : new Verdict.Unknown(XaAnswers.text(failed)));
    }
  }

  /** XA has no call for it. */
  @Override
  public Verdict readBack() {
    return new Verdict.Unknown("an XA resource cannot report the result of a one-phase commit");
  }

  @Override
  public byte[] evidence() {
    return new byte[0];
  }

  @Override
  public void abandon() {
    if (pinned != null) {
      pinned.cancel();
      home.drop();
    }
  }

  @Override
  public void leave() {
    if (!over && !isReleased.getAndSet(true)) {
      over = true;
      if (pinned != null) {
        pinned.over();
      }
      home.leave();
    }
  }
}
