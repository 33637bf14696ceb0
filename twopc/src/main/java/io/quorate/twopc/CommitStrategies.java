package io.quorate.twopc;

import static io.quorate.twopc.TransactionCompletion.PROTOCOL;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.core.internal.tx.SharedLog;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Opening;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.runtime.TransactionRuntime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Chooses and runs the cheapest commit protocol that keeps a transaction atomic.
 *
 * <p>A transaction without writers needs no protocol, and a single writer commits in one phase.
 * Several writers use {@link LastResourceCommit} if one of them can commit the decision in the
 * log's database. Otherwise they use two-phase commit, with sequential or concurrent prepares.
 */
final class CommitStrategies {
  private final TransactionRuntime runtime;
  private final TransactionLog log;
  private final Branches branches;
  private final TwoPhaseConfig config;
  private final @Nullable LastResourceCommit lastResource;
  private final PreCommitChecks checks;
  private final OutcomeHandler outcomes;

  CommitStrategies(
      TransactionRuntime runtime,
      TransactionLog log,
      Branches branches,
      TwoPhaseConfig config,
      @Nullable LastResourceCommit lastResource,
      PreCommitChecks checks,
      OutcomeHandler outcomes) {
    this.runtime = runtime;
    this.log = log;
    this.branches = branches;
    this.config = config;
    this.lastResource = lastResource;
    this.checks = checks;
    this.outcomes = outcomes;
  }

  OutcomeHandler outcomes() {
    return outcomes;
  }

  CompletableFuture<Outcome<TxId>> commitActive(TwoPhaseTransaction tx) {
    EnlistedBranch[] writers = {};
    String refusal;
    tx.beginChecks();
    try {
      refusal = PreCommitChecks.refusal(tx);
      if (refusal == null) {
        writers = checks.writers(tx.parts());
      }
    } catch (Throwable failure) {
      refusal = String.valueOf(failure.getMessage());
    }
    if (!tx.endChecks()) {
      refusal = "a database did not answer in time";
    }
    if (refusal != null || writers.length < 2) {
      tx.applyNetworkTimeout(config.callTimeout());
    }
    if (refusal != null) {
      return completedFuture(outcomes.undo(tx, refusal));
    }
    if (writers.length == 0) {
      return completedFuture(outcomes.ended(tx, new Outcome.Done<>(tx.id(), tx.id())));
    }
    if (writers.length == 1) {
      return commitOnePhase(tx, writers[0]);
    }
    for (EnlistedBranch part : writers) {
      if (lastResource != null
          && (branches.isLast(part.branch()) || lastResource.canBeLastResource(part, writers[0]))) {
        tx.applyNetworkTimeout(config.callTimeout());
        return lastResource.commit(this, tx, writers, part, config.commitWait());
      }
    }
    return commitTwoPhase(tx, writers);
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
          case Verdict.Ok ok -> outcomes.ended(tx, new Outcome.Done<>(tx.id(), tx.id()));
          case Verdict.No(String reason) ->
              outcomes.ended(tx, new Outcome.Undone<>(tx.id(), reason));
          case Verdict.Conflict(String fact) ->
              outcomes.hazard(tx, List.of(part.name() + ": " + fact));
          default -> throw new IllegalStateException("a commit was answered by " + verdict);
        });
  }

  /**
   * Logs a one-phase commit whose response was lost or came too late for the caller. The protocol
   * then queries the database until the outcome is known.
   */
  private CompletableFuture<Outcome<TxId>> readBack(TwoPhaseTransaction tx, EnlistedBranch part) {
    part.markInDoubt();
    tx.keep(new EnlistedBranch[] {part});
    byte[] opening = new Opening(null, List.of(Branches.toReadBack(part.branch())), true).encode();
    return outcomes.trackOutcome(
        tx,
        () -> runtime.start(PROTOCOL, tx.id(), opening),
        why ->
            outcomes.hazard(
                tx, List.of(part.name() + ": unknown whether it has committed: " + why)));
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
      tx.applyNetworkTimeout(config.callTimeout());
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
   * Prepares the branches one at a time, and then logs the decision. The last branch commits in one
   * phase if all others voted read-only.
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
        return completedFuture(outcomes.undo(tx, refusal));
      }
    }
    tx.keep(held.parts());
    return startProtocol(tx, held.opening(), true);
  }

  /** Starts the commitment protocol, either on the current thread or on the runtime's threads. */
  private CompletableFuture<Outcome<TxId>> startProtocol(
      TwoPhaseTransaction tx, Opening opening, boolean here) {
    CompletableFuture<Outcome<TxId>> future =
        outcomes.trackOutcome(
            tx,
            () ->
                here
                    ? runtime.startHere(PROTOCOL, tx.id(), opening.encode())
                    : runtime.start(PROTOCOL, tx.id(), opening.encode()),
            why -> outcomes.undo(tx, why));
    tx.markCancellable();
    return future;
  }

  /**
   * Runs the second phase for a commit decision that was logged at time {@code at}. A failure here
   * yields {@code Pending} and must never cause a rollback: the decision is durable, so a
   * recovering coordinator would commit the remaining branches.
   */
  CompletableFuture<Outcome<TxId>> deliverCommit(
      TwoPhaseTransaction tx, Opening decided, Instant at) {
    tx.decided(true);
    return outcomes.trackOutcome(
        tx,
        () -> runtime.goOnHere(PROTOCOL, tx.id(), decided.encode(), at),
        why -> outcomes.pending(tx));
  }
}
