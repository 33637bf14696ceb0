package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * One transaction, with the connections that belong to it until it ends. For one thread at a time.
 *
 * <p>Its work happens on the caller's thread, in the databases themselves; nothing is logged before
 * the end. A transaction that is not committed, or runs out of time, is rolled back.
 */
public final class TwoPhaseTransaction implements AutoCloseable {

  /** Its progress; changed by compare-and-set, because time may run out while it is committed. */
  enum Stage {
    ACTIVE,
    ENDING,
    EXPIRED,
    ENDED
  }

  private static final EnlistedBranch[] NONE = {};

  private final Ending ending;
  private final TxId id;
  private final long deadlineNanos;
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.ACTIVE);

  /** Replaced, never changed: time may run out on another thread. */
  private volatile EnlistedBranch[] parts = NONE;

  /** All that it ever had, also those that have only read. */
  private volatile EnlistedBranch[] all = NONE;

  /** As far as that is durably decided. */
  private volatile Outcome.Direction direction = Outcome.Direction.UNDECIDED;

  /** Whether the protocol has it and may still roll it back. */
  private volatile boolean cancellable;

  /** Whether its databases are being asked what it has done; nothing is prepared meanwhile. */
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Whether its caller has stopped waiting. */
  private volatile boolean unattended;

  private @Nullable String refusal;

  /** Whether its caller may get {@code Done} before its branches have committed. */
  private volatile boolean answeredEarly;

  /** Reads back the result of a commit that decides; returns whether it is known. */
  private volatile @Nullable BooleanSupplier doubt;

  TwoPhaseTransaction(Ending ending, TxId id, long deadlineNanos) {
    this.ending = ending;
    this.id = id;
    this.deadlineNanos = deadlineNanos;
  }

  /** Its name, never used before or again: worth a column beside what it writes. */
  public TxId id() {
    return id;
  }

  /**
   * The connection on which this transaction works in a database: always the same one, in a
   * transaction. Closing it does nothing, committing it is refused.
   *
   * @throws SQLException the database gives none
   * @throws IllegalArgumentException the coordinator was not opened with the participant
   * @throws IllegalStateException the transaction has ended
   */
  public Connection connection(Participant participant) throws SQLException {
    requireActive();
    EnlistedBranch known = part(participant.name());
    if (known != null) {
      return known.branch().connection();
    }
    ending.requireKnown(participant);
    Branch branch =
        participant.store().begin(new BranchId(id, participant.name()), participant.name());
    add(branch);
    return branch.connection();
  }

  /**
   * Enlists a resource that the application has opened itself; its work from now on belongs to this
   * transaction. The resource must stay open until the transaction has ended. For recovery, the
   * coordinator has to be opened with a {@link Participant#xa} of the same database.
   *
   * @throws XAException the resource refuses
   * @throws IllegalStateException the transaction has ended
   */
  public void enlist(XAResource resource) throws XAException {
    requireActive();
    XaBranch known = branch(resource);
    if (known != null) {
      known.resume();
      return;
    }
    BranchId branch = new BranchId(id, "xa-" + (parts.length + 1));
    Xid xid = branch.xid();
    resource.start(xid, XAResource.TMNOFLAGS);
    add(
        new XaBranch(
            branch, xid, Branches.ENLISTED, resource, ending.homeOf(resource), /* pinned= */ null));
  }

  /**
   * Ends a resource's association: its work from now on does not belong to this transaction, until
   * it is enlisted again. Not needed before the end.
   *
   * @param flag {@link XAResource#TMSUCCESS}, {@code TMSUSPEND} or {@code TMFAIL}; with {@code
   *     TMFAIL} the transaction will be rolled back
   * @return false where the resource is not part of this transaction
   * @throws XAException the resource refuses
   */
  public boolean delist(XAResource resource, int flag) throws XAException {
    XaBranch known = branch(resource);
    if (known == null) {
      return false;
    }
    if (flag == XAResource.TMFAIL) {
      setRollbackOnly("a resource was delisted as failed");
    }
    known.end(flag);
    return true;
  }

  private @Nullable XaBranch branch(XAResource resource) {
    for (EnlistedBranch part : parts) {
      if (part.branch() instanceof XaBranch branch && branch.isOf(resource)) {
        return branch;
      }
    }
    return null;
  }

  private void add(Branch branch) {
    EnlistedBranch[] known = parts;
    EnlistedBranch[] more = Arrays.copyOf(known, known.length + 1);
    more[known.length] = new EnlistedBranch(branch);
    parts = more;
    all = more;
    if (stage.get() == Stage.EXPIRED) {
      // The thread that closed the connections at the timeout may not have seen this one.
      branch.abandon();
    }
  }

  private @Nullable EnlistedBranch part(String name) {
    for (EnlistedBranch part : parts) {
      if (part.name().equals(name)) {
        return part;
      }
    }
    return null;
  }

  private void requireActive() {
    if (stage.get() != Stage.ACTIVE) {
      throw new IllegalStateException(
          "transaction %s: %s (expected: still at work)"
              .formatted(id, stage.get() == Stage.EXPIRED ? "out of time" : "ended"));
    }
  }

  /** Marks it for rollback: it can no longer commit. The first reason counts. */
  public void setRollbackOnly(String why) {
    if (refusal == null) {
      refusal = requireNonNull(why, "why");
    }
  }

  /** Whether it can only be rolled back: it was marked so, or its time is up. */
  public boolean isRollbackOnly() {
    return refusal != null || stage.get() == Stage.EXPIRED;
  }

  /**
   * Commits everywhere, or nowhere. Failures of databases are not thrown; they are part of the
   * outcome. An interrupt is kept for later.
   *
   * @return {@code Done} once every database has committed; {@code Undone} once none will; {@code
   *     Pending} if that takes too long, with the direction as far as it is decided; {@code Hazard}
   *     where a database has ended its branch otherwise by itself (a heuristic decision)
   * @throws IllegalStateException it has ended already
   */
  public Outcome<TxId> commit() {
    return ending.commit(this);
  }

  /**
   * Rolls back everywhere. Does nothing if it has ended.
   *
   * @param why for people
   * @throws IllegalStateException a part may stay, because the application has committed on a
   *     connection of the driver
   */
  public void rollback(String why) {
    if (ending.rollback(this, requireNonNull(why, "why")) instanceof Outcome.Hazard<TxId> hazard) {
      throw new IllegalStateException(
          "transaction " + id + ": " + String.join("; ", hazard.facts()));
    }
  }

  /** Rolls back unless it has ended. */
  @Override
  public void close() {
    rollback("closed without a commit");
  }

  boolean compareAndSetStage(Stage from, Stage to) {
    return stage.compareAndSet(from, to);
  }

  void ended() {
    stage.set(Stage.ENDED);
  }

  Stage stage() {
    return stage.get();
  }

  @Nullable String refusal() {
    return refusal;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  EnlistedBranch[] parts() {
    return parts;
  }

  /** Keeps only the branches that are still to end. */
  void keep(EnlistedBranch[] left) {
    parts = left;
  }

  EnlistedBranch[] all() {
    return all;
  }

  /** Ends the branches that have only read; their locks have guarded the others until now. */
  void releaseReaders(boolean commit) {
    for (EnlistedBranch part : all) {
      part.branch().release(commit);
    }
  }

  void decided(boolean forward) {
    direction = forward ? Outcome.Direction.FORWARD : Outcome.Direction.BACKWARD;
  }

  void beginChecks() {
    checking.set(true);
  }

  /** True for one of two: the thread that goes on to commit, or the one that gives up on it. */
  boolean endChecks() {
    return checking.getAndSet(false);
  }

  void markCancellable() {
    cancellable = true;
  }

  boolean isUnattended() {
    return unattended;
  }

  /** What is known in memory while it is being ended. */
  Outcome<TxId> pending() {
    return new Outcome.Pending<>(
        id, direction, Arrays.stream(parts).map(EnlistedBranch::name).toList());
  }

  /** Its caller stops waiting, and is told this. */
  Outcome<TxId> leavePending() {
    unattended = true;
    return pending();
  }

  /** Its caller was told that the outcome is not known; {@code ask} reads it back. */
  void leaveInDoubt(BooleanSupplier ask) {
    doubt = ask;
  }

  void answeredEarly() {
    answeredEarly = true;
  }

  boolean isAnsweredEarly() {
    return answeredEarly;
  }

  boolean isUndecided() {
    return doubt != null || (unattended && cancellable && direction == Outcome.Direction.UNDECIDED);
  }

  /** Whether it depends on a commit whose result is being read back; tries once more. */
  boolean settles() {
    BooleanSupplier ask = doubt;
    if (ask != null && ask.getAsBoolean()) {
      doubt = null;
    }
    return ask != null;
  }

  /** A branch's answer to a call; {@code null} where there is none of that name here. */
  @Nullable Verdict perform(BranchRef ref) {
    EnlistedBranch part = part(ref.branch());
    if (part == null) {
      return null;
    }
    if (ref.phase() == Phase.CONFIRM) {
      for (EnlistedBranch other : parts) {
        if (other.commitOrder() < part.commitOrder() && !other.awaitFinished()) {
          return new Verdict.Unknown("keeps its locks until " + other.name() + " has committed");
        }
      }
    }
    return part.perform(ref.phase(), ref.attempt());
  }
}
