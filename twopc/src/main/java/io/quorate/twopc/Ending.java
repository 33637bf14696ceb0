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
final class Ending {
  static final ProtocolId PROTOCOL = new ProtocolId("twopc", "transaction", 1);
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);

  private final TransactionRuntime runtime;
  private final TransactionLog log;
  private final Branches branches;
  private final TwoPhaseConfig config;
  private final @Nullable LastResourceCommit last;

  /** For callers on platform threads. Idle ones end by themselves, so it is never shut down. */
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          DetachedThreads.of(Thread.ofPlatform().daemon().name("quorate-twopc-commit-", 0)));

  Ending(
      TransactionRuntime runtime,
      TransactionLog log,
      Branches branches,
      TwoPhaseConfig config,
      @Nullable LastResourceCommit last) {
    this.runtime = runtime;
    this.log = log;
    this.branches = branches;
    this.config = config;
    this.last = last;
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
    // Blocking on a virtual thread that is interrupted would close the databases' connections.
    boolean interrupted = Thread.interrupted();
    try {
      if (!tx.compareAndSetStage(Stage.ACTIVE, Stage.ENDING)) {
        if (tx.compareAndSetStage(Stage.EXPIRED, Stage.ENDING)) {
          return undo(tx, "out of time");
        }
        throw new IllegalStateException("transaction %s has ended".formatted(tx.id()));
      }
      return await(tx, mayHang(tx) ? commitElsewhere(tx) : commitActive(tx));
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * False where the protocol makes all calls, and where the coordinator knows no database of the
   * transaction.
   */
  private boolean mayHang(TwoPhaseTransaction tx) {
    boolean hasDatabase = false;
    boolean isAllByProtocol = config.parallel() && !isAnyAsked(tx.parts()) && tx.refusal() == null;
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection pinned = part.branch().enlistedConnection();
      hasDatabase |= pinned != null || branches.hasXa();
      isAllByProtocol &=
          pinned != null && !pinned.guard().needsCheck() && pinned.guard().failure() == null;
    }
    return hasDatabase && !isAllByProtocol;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is composed.
  private CompletableFuture<Outcome<TxId>> commitElsewhere(TwoPhaseTransaction tx) {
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

  /** Not where the runtime limits the calls: it costs a virtual thread a timer for each read. */
  private void limit(TwoPhaseTransaction tx) {
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection pinned = part.branch().enlistedConnection();
      if (pinned != null) {
        pinned.limit(config.callTimeout());
      }
    }
  }

  private Outcome<TxId> await(TwoPhaseTransaction tx, CompletableFuture<Outcome<TxId>> answer) {
    try {
      return OutcomeFutures.get(answer, config.answerWithin(), tx::leavePending);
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
    } catch (Throwable spoilt) {
      refusal = String.valueOf(spoilt.getMessage());
    }
    if (!tx.endChecks()) {
      refusal = "a database did not answer in time";
    }
    if (refusal != null || writers.length < 2) {
      limit(tx);
    }
    if (refusal != null) {
      return completedFuture(undo(tx, refusal));
    }
    if (writers.length == 0) {
      return completedFuture(ended(tx, new Outcome.Done<>(tx.id(), tx.id())));
    }
    if (writers.length == 1) {
      return commitDirectly(tx, writers[0]);
    }
    for (EnlistedBranch part : writers) {
      if (last != null && (branches.isLast(part.branch()) || last.canCarry(part, writers[0]))) {
        limit(tx);
        return last.commit(this, tx, writers, part, config.answerWithin());
      }
    }
    return commitTogether(tx, writers);
  }

  /** Why it must not commit; {@code null} if nothing speaks against it. */
  private static @Nullable String refusal(TwoPhaseTransaction tx) throws SQLException {
    if (tx.refusal() != null) {
      return tx.refusal();
    }
    for (EnlistedBranch part : tx.parts()) {
      EnlistedConnection pinned = part.branch().enlistedConnection();
      if (pinned == null) {
        continue;
      }
      pinned.over();
      SQLException failure = pinned.guard().failure();
      if (failure != null) {
        return part.name() + ": " + TransactionGuard.aborted(failure);
      }
      if (pinned.guard().wasEnded(false)) {
        return part.name() + " was ended by the application";
      }
    }
    return null;
  }

  /** If two are known to have written, the others need not be asked before they are prepared. */
  private boolean isAnyAsked(EnlistedBranch[] all) {
    int known = 0;
    for (EnlistedBranch part : all) {
      known += part.branch().isKnownToHaveWritten() ? 1 : 0;
    }
    return config.answerEarly() || last != null || known < 2;
  }

  /**
   * Those that may have written, in the order in which they commit. Once there are two, the answers
   * to the prepares, which are sent at the same time, tell about the rest.
   */
  private EnlistedBranch[] writers(EnlistedBranch[] all) throws SQLException {
    int enough = config.answerEarly() || last != null ? all.length : isAnyAsked(all) ? 2 : 0;
    List<EnlistedBranch> writers = new ArrayList<>(all.length);
    for (EnlistedBranch part : all) {
      Branch branch = part.branch();
      // The log's database commits first, so it must not carry the decision with only a lock.
      if (writers.size() >= enough
          || (last != null && !config.answerEarly() && branch.isKnownToHaveWritten())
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
    if (!tx.isAnsweredEarly() || !isDone) {
      // Otherwise its branches still have to commit, and this follows then.
      tx.releaseReaders(isDone);
      branches.live().remove(tx.id());
    }
    return outcome;
  }

  /**
   * Leaves transactions that were answered early, and are not committed everywhere yet, to the next
   * coordinator.
   */
  void leaveAnswered() {
    for (TwoPhaseTransaction tx : branches.live().values()) {
      if (tx.isAnsweredEarly() && tx.stage() == Stage.ENDED) {
        leave(tx);
      }
    }
  }

  /** Rolls back all branches. Those that cannot be reached are found by the next sweep. */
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
    EnlistedConnection pinned = branch.enlistedConnection();
    try {
      return pinned != null && branch.isWorking() && pinned.guard().wasEnded(true);
    } catch (Throwable connectionLost) {
      return false;
    }
  }

  /** Returns how it has ended; undone also where it had ended before. */
  Outcome<TxId> rollback(TwoPhaseTransaction tx, String why) {
    if (!tx.compareAndSetStage(Stage.ACTIVE, Stage.ENDING)
        && !tx.compareAndSetStage(Stage.EXPIRED, Stage.ENDING)) {
      return new Outcome.Undone<>(tx.id(), why);
    }
    boolean interrupted = Thread.interrupted();
    try {
      limit(tx);
      return undo(tx, why);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  CompletableFuture<Outcome<TxId>> commitDirectly(TwoPhaseTransaction tx, EnlistedBranch part) {
    Verdict verdict = part.commitDirectly();
    if (verdict instanceof Verdict.Unknown(String cause)) {
      if (part.branch().evidence().length > 0) {
        return readBack(tx, part);
      }
      verdict = new Verdict.Conflict("unknown whether it has committed: " + cause);
    }
    if (tx.isUnattended()) {
      part.know(verdict); // Its caller can learn it only from the log.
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
   * The connection was lost during COMMIT: the result is read back from the database until it is
   * known.
   */
  private CompletableFuture<Outcome<TxId>> readBack(TwoPhaseTransaction tx, EnlistedBranch part) {
    part.isInDoubt();
    tx.keep(new EnlistedBranch[] {part});
    byte[] opening = new Opening(null, List.of(Branches.toReadBack(part.branch())), true).encode();
    return follow(
        tx,
        () -> runtime.start(PROTOCOL, tx.id(), opening),
        why -> hazard(tx, List.of(part.name() + ": unknown whether it has committed: " + why)));
  }

  private CompletableFuture<Outcome<TxId>> commitTogether(
      TwoPhaseTransaction tx, EnlistedBranch[] writers) {
    // With the decision as the first record, all is rolled back if the log gets no connection.
    boolean here = !config.parallel() || (last != null && last.sharesPool());
    boolean early = config.answerEarly();
    for (EnlistedBranch part : writers) {
      here |= part.branch().participant().equals(Branches.ENLISTED);
      early = early && part.branch().evidence().length > 0;
    }
    if (here) {
      limit(tx);
      return commitHere(tx, writers);
    }
    tx.keep(writers);
    if (log.unwrapped() instanceof SharedLog shared) {
      shared.assumeUnused(tx.id()); // The first record then shares the commit of the decision.
    }
    List<BranchPlan> plans = new ArrayList<>(writers.length);
    for (EnlistedBranch part : writers) {
      plans.add(early ? Branches.toProve(part.branch()) : Branches.toPrepare(part.branch()));
    }
    if (!early) {
      return drive(tx, new Opening(null, plans, true), false);
    }
    tx.answeredEarly();
    return drive(tx, Opening.staged(plans), false);
  }

  /**
   * Prepares one after the other; the last commits in one phase if all others have written nothing.
   */
  private CompletableFuture<Outcome<TxId>> commitHere(
      TwoPhaseTransaction tx, EnlistedBranch[] writers) {
    PreparedBranches held = new PreparedBranches(writers.length);
    for (int i = 0; i < writers.length; i++) {
      if (i == writers.length - 1 && held.isEmpty()) {
        return commitDirectly(tx, writers[i]);
      }
      String refusal = held.prepare(writers[i]);
      if (refusal != null) {
        return completedFuture(undo(tx, refusal));
      }
    }
    tx.keep(held.parts());
    return drive(tx, held.opening(), true);
  }

  /** Has the protocol end it, on this thread or on others. */
  private CompletableFuture<Outcome<TxId>> drive(
      TwoPhaseTransaction tx, Opening opening, boolean here) {
    CompletableFuture<Outcome<TxId>> answer =
        follow(
            tx,
            () ->
                here
                    ? runtime.startHere(PROTOCOL, tx.id(), opening.encode())
                    : runtime.start(PROTOCOL, tx.id(), opening.encode()),
            why -> undo(tx, why));
    tx.markCancellable();
    return answer;
  }

  /**
   * Has the protocol carry out a decision that is in the log since {@code at}. Whatever happens
   * here, nothing is rolled back any more: the next coordinator knows the decision too.
   */
  CompletableFuture<Outcome<TxId>> carryOut(TwoPhaseTransaction tx, Opening decided, Instant at) {
    tx.decided(true);
    return follow(
        tx, () -> runtime.goOnHere(PROTOCOL, tx.id(), decided.encode(), at), why -> pending(tx));
  }

  private CompletableFuture<Outcome<TxId>> follow(
      TwoPhaseTransaction tx,
      Supplier<CompletableFuture<Outcome<byte[]>>> start,
      Function<String, Outcome<TxId>> notBegun) {
    CompletableFuture<Outcome<byte[]>> answer;
    try {
      answer = start.get();
    } catch (RuntimeException refused) {
      return completedFuture(notBegun.apply(String.valueOf(refused.getMessage())));
    }
    // In all other cases onOutcome may call a database, which must not block the transaction.
    OutcomeFutures.completeDirectlyIf(
        answer, outcome -> outcome instanceof Outcome.Done && !tx.hasReaders());
    return answer.handle(
        (outcome, refused) ->
            refused == null ? onOutcome(tx, outcome) : notBegun.apply(refused.toString()));
  }

  private Outcome<TxId> onOutcome(TwoPhaseTransaction tx, Outcome<byte[]> outcome) {
    if (outcome instanceof Outcome.Pending) {
      return pending(tx);
    }
    if (outcome instanceof Outcome.Done || outcome instanceof Outcome.Undone) {
      return ended(tx, with(tx.id(), outcome));
    }
    tx.releaseReaders(false); // An operator may take days.
    return with(tx.id(), outcome);
  }

  /** The same outcome with another value. */
  static <R> Outcome<R> with(R value, Outcome<?> outcome) {
    return OutcomeFutures.mapValue(outcome, ignored -> value);
  }

  /** The runtime has lost its log. A decision that is logged all the same is final. */
  private Outcome<TxId> pending(TwoPhaseTransaction tx) {
    for (EnlistedBranch part : tx.parts()) {
      part.detach(); // The log may be waiting for that very connection.
    }
    Outcome<byte[]> known;
    try {
      known = runtime.outcome(tx.id()).orElse(null);
    } catch (Throwable away) {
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

  /** Another coordinator ends it: prepared branches must be detached from their connections. */
  private void leave(TwoPhaseTransaction tx) {
    branches.live().remove(tx.id());
    for (EnlistedBranch part : tx.all()) {
      part.branch().leave();
    }
  }

  /** For a resource whose connection stays with the application. */
  XaBranch.Home homeOf(XAResource resource) {
    return new ApplicationResource(resource, branches);
  }
}
