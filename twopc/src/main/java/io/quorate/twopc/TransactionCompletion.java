package io.quorate.twopc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.core.internal.DetachedThreads;
import io.quorate.core.internal.tx.SharedLog;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Opening;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.runtime.CallScope;
import io.quorate.core.tx.runtime.OutcomeFutures;
import io.quorate.core.tx.runtime.TransactionRuntime;
import io.quorate.twopc.TwoPhaseTransaction.Stage;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends transactions in the cheapest safe way: a single branch that has written commits in one
 * phase; two or more go through the protocol; those that have only read are released afterwards.
 *
 * <p>The caller's thread only waits, so that {@link TwoPhaseConfig#answerWithin} holds whatever a
 * driver, a pool or the log does.
 */
final class TransactionCompletion {
  static final ProtocolId PROTOCOL = new ProtocolId("twopc", "transaction", 1);
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);

  private final TransactionRuntime runtime;
  private final TransactionLog log;
  private final Branches branches;
  private final TwoPhaseConfig config;
  private final @Nullable LastResourceCommit lastResource;

  /**
   * Runs commits for callers on platform threads. Idle threads exit, so it needs no shutdown.
   */
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          DetachedThreads.of(Thread.ofPlatform().daemon().name("quorate-twopc-commit-", 0)));

  TransactionCompletion(
      TransactionRuntime runtime,
      TransactionLog log,
      Branches branches,
      TwoPhaseConfig config,
      @Nullable LastResourceCommit lastResource) {
    this.runtime = runtime;
    this.log = log;
    this.branches = branches;
    this.config = config;
    this.lastResource = lastResource;
  }

  /** Returns whether another coordinator may have worked on the transactions that began here. */
  boolean wasReplaced() {
    return !runtime.isRunning();
  }

  void requireKnown(Participant participant) {
    if (!branches.knows(participant)) {
      throw new IllegalArgumentException(
          "participant: %s (expected: one the coordinator was opened with)".formatted(participant));
    }
  }

  Outcome<TxId> commit(TwoPhaseTransaction tx) {
    // Clear the interrupt status, because socket I/O on an interrupted virtual thread closes the
    // socket, and with it the database connection.
    boolean interrupted = Thread.interrupted();
    try {
      if (!tx.compareAndSetStage(Stage.ACTIVE, Stage.ENDING)) {
        if (tx.compareAndSetStage(Stage.EXPIRED, Stage.ENDING)) {
          return undo(tx, "out of time");
        }
        throw new IllegalStateException("transaction %s has ended".formatted(tx.id()));
      }
      return await(tx, mayBlock(tx) ? commitAsync(tx) : commitActive(tx));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Returns whether the commit may block on a database, and so must leave the caller's thread. It need not if the runtime makes all calls on its own threads, or if the transaction uses no database that is registered with the coordinator.
   */
  private boolean mayBlock(TwoPhaseTransaction tx) {
    boolean hasDatabase = false;
    boolean runtimeMakesAllCalls = config.parallel() && !needsReadOnlyCheck(tx.parts()) && tx.refusal() == null;
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      hasDatabase |= enlisted != null || branches.hasXa();
      runtimeMakesAllCalls &=
          enlisted != null && !enlisted.guard().needsCheck() && enlisted.guard().failure() == null;
    }
    return hasDatabase && !runtimeMakesAllCalls;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is composed.
  private CompletableFuture<Outcome<TxId>> commitAsync(TwoPhaseTransaction tx) {
    CallScope.Surroundings caller = runtime.here();
    Supplier<CompletableFuture<Outcome<TxId>>> commit =
        () -> {
          CallScope.Scope scope = caller.enter();
          try {
            return commitActive(tx);
          } finally {
            scope.close();
          }
        };
    return CompletableFuture.supplyAsync(
            commit, Thread.currentThread().isVirtual() ? Thread::startVirtualThread : threads)
        .thenCompose(Function.identity());
  }

  /**
   * Applies the call timeout as a network timeout to the transaction's connections. This is skipped when the runtime enforces the timeout, because it costs a virtual thread one timer per read.
   */
  private void applyNetworkTimeout(TwoPhaseTransaction tx) {
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      if (enlisted != null) {
        enlisted.applyNetworkTimeout(config.callTimeout());
      }
    }
  }

  private Outcome<TxId> await(TwoPhaseTransaction tx, CompletableFuture<Outcome<TxId>> future) {
    try {
      return OutcomeFutures.get(future, config.answerWithin(), tx::leavePending);
    } catch (ExecutionException broken) {
      if (broken.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException("transaction " + tx.id() + ": " + broken.getCause(), broken);
    }
  }

  private CompletableFuture<Outcome<TxId>> commitActive(TwoPhaseTransaction tx) {
    EnlistedBranch[] writers = {};
    String refusal;
    tx.beginChecks();
    try {
      refusal = refusal(tx);
      if (refusal == null) {
        writers = writers(tx.parts());
      }
    } catch (Throwable failure) {
      refusal = String.valueOf(failure.getMessage());
    }
    if (!tx.endChecks()) {
      refusal = "a database did not answer in time";
    }
    if (refusal != null || writers.length < 2) {
      applyNetworkTimeout(tx);
    }
    if (refusal != null) {
      return completedFuture(undo(tx, refusal));
    }
    if (writers.length == 0) {
      return completedFuture(ended(tx, new Outcome.Done<>(tx.id(), tx.id())));
    }
    if (writers.length == 1) {
      return commitOnePhase(tx, writers[0]);
    }
    for (EnlistedBranch part : writers) {
      if (lastResource != null && (branches.isLast(part.branch()) || lastResource.canBeLastResource(part, writers[0]))) {
        applyNetworkTimeout(tx);
        return lastResource.commit(this, tx, writers, part, config.answerWithin());
      }
    }
    return commitTwoPhase(tx, writers);
  }

  /**
   * Returns the reason why the transaction must roll back, or {@code null} if it may commit.
   */
  private static @Nullable String refusal(TwoPhaseTransaction tx) throws SQLException {
    if (tx.refusal() != null) {
      return tx.refusal();
    }
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection enlisted = part.branch().enlistedConnection();
      if (enlisted == null) {
        continue;
      }
      enlisted.revoke();
      SQLException failure = enlisted.guard().failure();
      if (failure != null) {
        return part.name() + ": " + TransactionGuard.aborted(failure);
      }
      if (enlisted.guard().wasEnded(false)) {
        return part.name() + " was ended by the application";
      }
    }
    return null;
  }

  /**
   * Returns whether the databases must be queried for read-only branches before a strategy is chosen. Plain two-phase commit can skip that once two branches are known to have written.
   */
  private boolean needsReadOnlyCheck(EnlistedBranch[] all) {
    int known = 0;
    for (EnlistedBranch part : all) {
      known += part.branch().isKnownToHaveWritten() ? 1 : 0;
    }
    return config.answerEarly() || lastResource != null || known < 2;
  }

  /**
   * Returns the branches that may have written, in commit order. Plain two-phase commit stops checking after two writers, because the votes identify any other read-only branches.
   */
  private EnlistedBranch[] writers(EnlistedBranch[] all) throws SQLException {
    int enough = config.answerEarly() || lastResource != null ? all.length : needsReadOnlyCheck(all) ? 2 : 0;
    List<EnlistedBranch> writers = new ArrayList<>(all.length);
    for (EnlistedBranch part : all) {
      Branch branch = part.branch();
      // The last resource commits first. If it has only locked rows, treat it as a reader, so that
      // it keeps those locks until the writers have committed.
      if (writers.size() >= enough
          || (lastResource != null && !config.answerEarly() && branch.isKnownToHaveWritten())
          || !(branch.hasOnlyRead()
              || (branches.isLast(branch) && ((PostgresBranch) branch).hasOnlyLocked()))) {
        writers.add(part);
      }
    }
    writers.sort(Comparator.comparingInt(EnlistedBranch::commitOrder));
    return writers.toArray(EnlistedBranch[]::new);
  }

  private Outcome<TxId> ended(TwoPhaseTransaction tx, Outcome<TxId> outcome) {
    tx.ended();
    boolean isDone = outcome instanceof Outcome.Done;
    if (isDone) {
      tx.decided(true);
    }
    // After an early response the writers have yet to commit, so this cleanup is left to the
    // coordinator's listener for TxEvent.Ended.
    if (!tx.isAnsweredEarly() || !isDone) {
      tx.releaseReaders(isDone);
      branches.live().remove(tx.id());
    }
    return outcome;
  }

  /**
   * Hands transactions over to the next coordinator if their callers received an early {@code Done} and some branches have not committed yet.
   */
  void handOverEarlyCommits() {
    for (TwoPhaseTransaction tx : branches.live().values()) {
      if (tx.isAnsweredEarly() && tx.stage() == Stage.ENDED) {
        leave(tx);
      }
    }
  }

  /**
   * Rolls back all branches of a transaction that has no commit decision. An unreachable branch that is prepared is rolled back by a later recovery scan.
   */
  Outcome<TxId> undo(TwoPhaseTransaction tx, String why) {
    List<String> facts = new ArrayList<>(0);
    for (EnlistedBranch part : tx.parts()) {
      if (wasEnded(part.branch())) {
        facts.add(
            part.name()
                + ": the application has committed or rolled back a part by itself; check its rows,"
                + " all else was rolled back");
      }
      Verdict verdict = part.perform(Phase.CANCEL, 1);
      if (verdict instanceof Verdict.Conflict(String fact)) {
        facts.add(part.name() + ": " + fact);
      } else if (verdict instanceof Verdict.Unknown) {
        part.branch().leave(); // Nothing else would close its connection.
      }
    }
    return facts.isEmpty() ? ended(tx, new Outcome.Undone<>(tx.id(), why)) : hazard(tx, facts);
  }

  private static boolean wasEnded(Branch branch) {
    EnlistedConnection enlisted = branch.enlistedConnection();
    try {
      return enlisted != null && branch.isWorking() && enlisted.guard().wasEnded(true);
    } catch (Throwable connectionLost) {
      return false;
    }
  }

  /**
   * Rolls the transaction back. If its commit or rollback has already begun, this does nothing and returns {@code Undone}, whatever the actual outcome.
   */
  Outcome<TxId> rollback(TwoPhaseTransaction tx, String why) {
    if (!tx.compareAndSetStage(Stage.ACTIVE, Stage.ENDING)
        && !tx.compareAndSetStage(Stage.EXPIRED, Stage.ENDING)) {
      return new Outcome.Undone<>(tx.id(), why);
    }
    boolean interrupted = Thread.interrupted();
    try {
      applyNetworkTimeout(tx);
      return undo(tx, why);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  CompletableFuture<Outcome<TxId>> commitOnePhase(TwoPhaseTransaction tx, EnlistedBranch part) {
    Verdict verdict = part.commitOnePhase();
    if (verdict instanceof Verdict.Unknown(String cause)) {
      if (part.branch().evidence().length > 0) {
        return readBack(tx, part);
      }
      verdict = new Verdict.Conflict("unknown whether it has committed: " + cause);
    }
    if (tx.hasCallerStoppedWaiting()) {
      // The caller has timed out and can learn the outcome only from the log.
      part.setCommitResult(verdict);
      return readBack(tx, part);
    }
    return completedFuture(
        switch (verdict) {
          case Verdict.Ok ok -> ended(tx, new Outcome.Done<>(tx.id(), tx.id()));
          case Verdict.No(String reason) -> ended(tx, new Outcome.Undone<>(tx.id(), reason));
          case Verdict.Conflict(String fact) -> hazard(tx, List.of(part.name() + ": " + fact));
          default -> throw new IllegalStateException("a commit was answered by " + verdict);
        });
  }

  private Outcome<TxId> hazard(TwoPhaseTransaction tx, List<String> facts) {
    LOGGER.error("conflicting results tx={} facts={}; compare the databases", tx.id(), facts);
    return ended(tx, new Outcome.Hazard<>(tx.id(), facts));
  }

  /**
   * Logs a one-phase commit whose response was lost or came too late for the caller. The protocol then queries the database until the outcome is known.
   */
  private CompletableFuture<Outcome<TxId>> readBack(TwoPhaseTransaction tx, EnlistedBranch part) {
    part.markInDoubt();
    tx.keep(new EnlistedBranch[] {part});
    byte[] opening = new Opening(null, List.of(Branches.toReadBack(part.branch())), true).encode();
    return trackOutcome(
        tx,
        () -> runtime.start(PROTOCOL, tx.id(), opening),
        why -> hazard(tx, List.of(part.name() + ": unknown whether it has committed: " + why)));
  }

  private CompletableFuture<Outcome<TxId>> commitTwoPhase(
      TwoPhaseTransaction tx, EnlistedBranch[] writers) {
    // If the log shares a participant's pool, it may get no connection. The sequential path logs
    // nothing before the decision, so it can still roll everything back in that case.
    boolean here = !config.parallel() || (lastResource != null && lastResource.sharesPool());
    boolean early = config.answerEarly();
    for (EnlistedBranch part : writers) {
      here |= part.branch().participant().equals(Branches.ENLISTED);
      early = early && part.branch().evidence().length > 0;
    }
    if (here) {
      applyNetworkTimeout(tx);
      return commitSequentially(tx, writers);
    }
    tx.keep(writers);
    if (log.unwrapped() instanceof SharedLog shared) {
      // Lets the log write the first record in the same database commit as the decision.
      shared.assumeUnused(tx.id());
    }
    List<BranchPlan> plans = new ArrayList<>(writers.length);
    for (EnlistedBranch part : writers) {
      plans.add(early ? Branches.toStage(part.branch()) : Branches.toPrepare(part.branch()));
    }
    if (!early) {
      return startProtocol(tx, new Opening(null, plans, true), false);
    }
    tx.answeredEarly();
    return startProtocol(tx, Opening.staged(plans), false);
  }

  /**
   * Prepares the branches one at a time, and then logs the decision. The last branch commits in one phase if all others voted read-only.
   */
  private CompletableFuture<Outcome<TxId>> commitSequentially(
      TwoPhaseTransaction tx, EnlistedBranch[] writers) {
    PreparedBranches held = new PreparedBranches(writers.length);
    for (int i = 0; i < writers.length; i++) {
      if (i == writers.length - 1 && held.isEmpty()) {
        return commitOnePhase(tx, writers[i]);
      }
      String refusal = held.prepare(writers[i]);
      if (refusal != null) {
        return completedFuture(undo(tx, refusal));
      }
    }
    tx.keep(held.parts());
    return startProtocol(tx, held.opening(), true);
  }

  /**
   * Starts the commitment protocol, either on the current thread or on the runtime's threads.
   */
  private CompletableFuture<Outcome<TxId>> startProtocol(
      TwoPhaseTransaction tx, Opening opening, boolean here) {
    CompletableFuture<Outcome<TxId>> future =
        trackOutcome(
            tx,
            () ->
                here
                    ? runtime.startHere(PROTOCOL, tx.id(), opening.encode())
                    : runtime.start(PROTOCOL, tx.id(), opening.encode()),
            why -> undo(tx, why));
    tx.markCancellable();
    return future;
  }

  /**
   * Runs the second phase for a commit decision that was logged at time {@code at}. A failure here yields {@code Pending} and must never cause a rollback: the decision is durable, so a recovering coordinator would commit the remaining branches.
   */
  CompletableFuture<Outcome<TxId>> deliverCommit(TwoPhaseTransaction tx, Opening decided, Instant at) {
    tx.decided(true);
    return trackOutcome(
        tx, () -> runtime.goOnHere(PROTOCOL, tx.id(), decided.encode(), at), why -> pending(tx));
  }

  private CompletableFuture<Outcome<TxId>> trackOutcome(
      TwoPhaseTransaction tx,
      Supplier<CompletableFuture<Outcome<byte[]>>> start,
      Function<String, Outcome<TxId>> onStartFailure) {
    CompletableFuture<Outcome<byte[]>> future;
    try {
      future = start.get();
    } catch (RuntimeException refused) {
      return completedFuture(onStartFailure.apply(String.valueOf(refused.getMessage())));
    }
    // For any other outcome onOutcome may call a database, which must not block the thread that
    // runs the protocol.
    OutcomeFutures.completeDirectlyIf(
        future, outcome -> outcome instanceof Outcome.Done && !tx.hasReaders());
    return future.handle(
        (outcome, refused) ->
            refused == null ? onOutcome(tx, outcome) : onStartFailure.apply(refused.toString()));
  }

  private Outcome<TxId> onOutcome(TwoPhaseTransaction tx, Outcome<byte[]> outcome) {
    if (outcome instanceof Outcome.Pending) {
      return pending(tx);
    }
    if (outcome instanceof Outcome.Done || outcome instanceof Outcome.Undone) {
      return ended(tx, with(tx.id(), outcome));
    }
    tx.releaseReaders(false); // Do not hold the readers' locks while waiting for an operator.
    return with(tx.id(), outcome);
  }

  /**
   * Returns the same outcome with a different result value.
   */
  static <R> Outcome<R> with(R value, Outcome<?> outcome) {
    return OutcomeFutures.mapValue(outcome, ignored -> value);
  }

  /**
   * Handles a transaction that the runtime could not finish because the log is unavailable or the coordinator has stopped. The decision may have been logged regardless, so no branch is rolled back.
   */
  private Outcome<TxId> pending(TwoPhaseTransaction tx) {
    for (EnlistedBranch part : tx.parts()) {
      part.detach(); // The log may be waiting for a connection from the same pool.
    }
    Outcome<byte[]> known;
    try {
      known = runtime.outcome(tx.id()).orElse(null);
    } catch (Throwable unreachable) {
      known = null;
    }
    if (known instanceof Outcome.Done<byte[]> || known instanceof Outcome.Undone<byte[]>) {
      return onOutcome(tx, known);
    }
    if (known instanceof Outcome.Pending<byte[]> open
        && open.direction() != Outcome.Direction.UNDECIDED) {
      tx.decided(open.direction() == Outcome.Direction.FORWARD);
    }
    if (!runtime.isRunning()) {
      leave(tx);
    }
    return tx.leavePending();
  }

  /**
   * Gives up the transaction's connections, so that another coordinator can end its branches.
   */
  private void leave(TwoPhaseTransaction tx) {
    branches.live().remove(tx.id());
    for (EnlistedBranch part : tx.all()) {
      part.branch().leave();
    }
  }

  /**
   * Returns the connection owner for a resource that the application enlisted itself.
   */
  XaBranch.ConnectionOwner ownerOf(XAResource resource) {
    return new ApplicationResource(resource, branches);
  }
}
