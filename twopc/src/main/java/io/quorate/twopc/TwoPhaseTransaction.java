package io.quorate.twopc;

import static java.util.Objects.requireNonNull;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;

/**
 * A distributed transaction, which owns its connections until it ends. Only one thread at a time
 * may use it.
 *
 * <p>Statements run on the caller's thread, directly against the databases, and nothing is logged
 * before the commit. A transaction that times out or is closed without a commit is rolled back.
 */
public final class TwoPhaseTransaction implements AutoCloseable {

  /**
   * The lifecycle stage. It changes by compare-and-set, because a timeout can race with a commit.
   */
  enum Stage {
    ACTIVE,
    ENDING,
    EXPIRED,
    ENDED
  }

  private static final EnlistedBranch[] NONE = {};

  private final TransactionCompletion completion;
  private final TxId id;
  private final long deadlineNanos;
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.ACTIVE);

  /**
   * The branches that still take part in the commit. The array is copied on write, because the
   * thread that expires timed-out transactions also reads it.
   */
  private volatile EnlistedBranch[] parts = NONE;

  /** All branches that were enlisted, including read-only ones. */
  private volatile EnlistedBranch[] all = NONE;

  /** The commit or rollback decision, once it is final. */
  private volatile Outcome.Direction direction = Outcome.Direction.UNDECIDED;

  // The flags describe a commit, and are all false while the stage is ACTIVE. Only checking is ever
  // cleared, which happens before cancellable is set. The caller can stop waiting at any point of
  // the commit, so callerStoppedWaiting does not imply commitReturned.

  /** Whether the protocol has been started, so that a cancel request can be sent to it. */
  private volatile boolean cancellable;

  /** Whether the pre-commit checks are running. No branch is prepared before they end. */
  private final AtomicBoolean checking = new AtomicBoolean();

  /** Whether the caller has stopped waiting and received {@code Pending}. */
  private volatile boolean callerStoppedWaiting;

  /** Whether no thread works on the commit any more, other than the runtime's and recovery's. */
  private volatile boolean commitReturned;

  private @Nullable String rollbackReason;

  /** The outcome of the application's call to {@link #commit}, or of a failed {@link #rollback}. */
  private @Nullable Outcome<TxId> reported;

  /** Whether the caller may receive {@code Done} before the branches have committed. */
  private volatile boolean answeredEarly;

  /**
   * Looks up the outcome of an in-doubt last resource commit, and returns true once it is known.
   */
  private volatile @Nullable BooleanSupplier outcomeLookup;

  TwoPhaseTransaction(TransactionCompletion completion, TxId id, long deadlineNanos) {
    this.completion = completion;
    this.id = id;
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * Returns the transaction ID, which is never reused. Storing it in the rows that the transaction
   * writes makes reconciliation easier.
   */
  public TxId id() {
    return id;
  }

  /**
   * Returns this transaction's connection to a participant. Repeated calls return the same
   * connection. Closing it has no effect, and committing it directly is rejected.
   *
   * @throws SQLException if no connection can be obtained, as from a {@link Participant#resource}
   * @throws IllegalArgumentException if the coordinator was not opened with this participant
   * @throws IllegalStateException if the transaction has ended
   */
  public Connection connection(Participant participant) throws SQLException {
    requireActive();
    EnlistedBranch known = part(participant.name());
    if (known != null) {
      return known.branch().connection();
    }
    completion.requireKnown(participant);
    Branch branch =
        participant.store().begin(new BranchId(id, participant.name()), participant.name());
    add(branch);
    return branch.connection();
  }

  /**
   * Enlists an XA resource that the application has opened itself, so that its subsequent work
   * belongs to this transaction. The resource must stay open until the transaction has ended. For
   * recovery, the coordinator must be opened with a {@link Participant#xa} for the same database,
   * or a {@link Participant#resource} for the same resource. The commit checks this for the first
   * prepared branch of each class of resource, and rolls back if no such participant lists it.
   *
   * @throws XAException if the resource rejects the request
   * @throws IllegalStateException if the transaction has ended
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
            branch,
            xid,
            Branches.ENLISTED,
            resource,
            completion.ownerOf(resource),
            /* enlisted= */ null));
  }

  /**
   * Dissociates a resource, so that its subsequent work does not belong to this transaction until
   * it is enlisted again. It is not necessary to delist resources before a commit or rollback.
   *
   * @param flag {@link XAResource#TMSUCCESS}, {@code TMSUSPEND} or {@code TMFAIL}; {@code TMFAIL}
   *     marks the transaction for rollback
   * @return false if the resource is not part of this transaction
   * @throws XAException if the resource rejects the request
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
      if (part.branch() instanceof XaBranch branch && branch.usesResource(resource)) {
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
      // The expiry thread may have closed the connections before this branch was added.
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
          "transaction %s is no longer active: %s"
              .formatted(id, stage.get() == Stage.EXPIRED ? "out of time" : "ended"));
    }
  }

  /** Marks the transaction so that it can only roll back. Only the first reason is kept. */
  public void setRollbackOnly(String why) {
    if (rollbackReason == null) {
      rollbackReason = requireNonNull(why, "why");
    }
  }

  /** Returns whether the transaction has been marked for rollback or has timed out. */
  public boolean isRollbackOnly() {
    return rollbackReason != null || stage.get() == Stage.EXPIRED;
  }

  /**
   * Commits the transaction in all databases or in none. Database failures are reported in the
   * outcome and not thrown; a database's error message is logged, and not part of the reason in
   * {@code Undone}. The thread's interrupt status is preserved.
   *
   * @return {@code Done} once every database has committed; {@code Undone} once it is certain that
   *     none will; {@code Pending}, with the direction if it has been decided, after {@link
   *     TwoPhaseConfig#commitWait}; or {@code Hazard} if a database contradicted the decision (a
   *     heuristic outcome) or cannot report what it did
   * @throws IllegalStateException if the transaction has already ended
   */
  public Outcome<TxId> commit() {
    reported = completion.commit(this);
    return reported;
  }

  /**
   * Rolls the transaction back in all databases. Does nothing if it has already ended.
   *
   * @param why a human-readable reason
   * @throws IllegalStateException if some changes may remain because the application committed
   *     directly on the driver's connection
   */
  public void rollback(String why) {
    if (completion.rollback(this, requireNonNull(why, "why"))
        instanceof Outcome.Hazard<TxId> hazard) {
      reported = hazard;
      throw new IllegalStateException(
          "transaction " + id + ": " + String.join("; ", hazard.facts()));
    }
  }

  /** Rolls the transaction back unless it has already ended. */
  @Override
  public void close() {
    rollback("closed without a commit");
  }

  /**
   * Rolls back after the work of {@link TwoPhaseCoordinator#run} has thrown. Returns {@code
   * Undone}, or {@code Hazard} if changes may remain, as they do if the work has committed the
   * transaction itself.
   */
  Outcome<TxId> rollBackFailedWork(String why) {
    if (reported == null || reported instanceof Outcome.Undone) {
      return completion.rollback(this, why);
    }
    return new Outcome.Hazard<>(
        id,
        List.of("the work ended the transaction itself: " + reported, "then it failed: " + why));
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

  @Nullable String rollbackReason() {
    return rollbackReason;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  EnlistedBranch[] parts() {
    return parts;
  }

  /** Restricts the rest of the commit to the given branches. */
  void retainBranches(EnlistedBranch[] remaining) {
    parts = remaining;
  }

  EnlistedBranch[] all() {
    return all;
  }

  /**
   * Ends the read-only branches. This comes last, because their locks may protect the writes of the
   * other branches.
   */
  void releaseReaders(boolean commit) {
    for (EnlistedBranch part : all) {
      part.branch().release(commit);
    }
  }

  /** Returns whether {@link #releaseReaders} may block. */
  boolean hasReaders() {
    for (EnlistedBranch part : all) {
      if (part.branch().needsRelease()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Applies the call timeout as a network timeout to the transaction's connections. Callers skip
   * this when the runtime enforces the call timeout itself, because a network timeout makes a
   * virtual thread set a timer for every socket read.
   */
  void applyNetworkTimeout(Duration callTimeout) {
    for (EnlistedBranch part : parts) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      if (enlisted != null) {
        enlisted.applyNetworkTimeout(callTimeout);
      }
    }
  }

  TransactionCompletion completion() {
    return completion;
  }

  /** Records the final decision: commit if {@code forward} is true, and otherwise rollback. */
  void decided(boolean forward) {
    direction = forward ? Outcome.Direction.FORWARD : Outcome.Direction.BACKWARD;
  }

  Outcome.Direction direction() {
    return direction;
  }

  void beginChecks() {
    checking.set(true);
  }

  /**
   * Ends the pre-commit checks, and returns true for the first caller only. The committing thread
   * and the expiry thread race here, so that expiry never closes a connection that is being
   * prepared.
   */
  boolean endChecks() {
    return checking.getAndSet(false);
  }

  void markCommitReturned() {
    commitReturned = true;
  }

  boolean hasCommitReturned() {
    return commitReturned;
  }

  void markCancellable() {
    cancellable = true;
  }

  boolean hasCallerStoppedWaiting() {
    return callerStoppedWaiting;
  }

  /** Returns a {@code Pending} outcome that describes the progress of the commit. */
  Outcome<TxId> pending() {
    return new Outcome.Pending<>(
        id,
        direction,
        Arrays.stream(parts).filter(part -> !part.isFinished()).map(EnlistedBranch::name).toList());
  }

  /** Records that the caller has stopped waiting, and returns the outcome to report to it. */
  Outcome<TxId> stopWaiting() {
    callerStoppedWaiting = true;
    return pending();
  }

  /** Registers the lookup with which recovery resolves an in-doubt last resource commit. */
  void setOutcomeLookup(BooleanSupplier lookup) {
    outcomeLookup = lookup;
  }

  /** Marks the commit as staged; see {@link TwoPhaseConfig#answerEarly}. */
  void answeredEarly() {
    answeredEarly = true;
  }

  boolean isAnsweredEarly() {
    return answeredEarly;
  }

  /** Returns whether the caller received {@code Pending} and recovery must obtain a decision. */
  boolean isUndecided() {
    return outcomeLookup != null
        || (callerStoppedWaiting && cancellable && direction == Outcome.Direction.UNDECIDED);
  }

  /** Repeats the lookup of an in-doubt last resource commit. Returns false if there is none. */
  boolean retryOutcomeLookup() {
    BooleanSupplier lookup = outcomeLookup;
    if (lookup != null && lookup.getAsBoolean()) {
      outcomeLookup = null;
    }
    return lookup != null;
  }

  /**
   * Performs a protocol call on a branch, or returns {@code null} if there is no such branch. A
   * commit waits for the branches that precede it in {@link EnlistedConnection#commitOrder}.
   */
  @Nullable Verdict perform(BranchRef ref) {
    EnlistedBranch part = part(ref.branch());
    if (part == null) {
      return null;
    }
    if (ref.phase() == Phase.CONFIRM) {
      if (completion.wasReplaced() && part.branch() instanceof XaBranch branch) {
        branch.assumeCommitSent();
      }
      for (EnlistedBranch other : parts) {
        if (other.commitOrder() < part.commitOrder()
            && !other.awaitFinished(completion.scheduler())) {
          return new Verdict.Unknown("keeps its locks until " + other.name() + " has committed");
        }
      }
    }
    return part.perform(ref.phase(), ref.attempt());
  }
}
