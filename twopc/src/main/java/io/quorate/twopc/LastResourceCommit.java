package io.quorate.twopc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.retry.Retry;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Commits a transaction that has a branch in the log's database (last resource commit).
 *
 * <p>All other branches are prepared first. The commit decision is then inserted in the last
 * branch's own local transaction, so one COMMIT makes both that branch and the decision durable, or
 * neither. If the response to that COMMIT is lost, the other branches stay prepared until its
 * outcome is known, because either guess could break atomicity.
 *
 * <p>The log rejects the decision of a fenced epoch, and fencing waits for a local transaction that
 * has inserted one. A successor therefore cannot presume an abort for a decision that commits
 * later.
 */
final class LastResourceCommit {
  private static final Retry POLL_BACKOFF =
      Retry.exponential(Duration.ofMillis(20), Duration.ofSeconds(1));

  private final TransactionProtocol<?> protocol;
  private final JoinableLog log;
  private final Epoch epoch;

  /** The participants that take their connections from the same pool as the log. */
  private final Set<String> inSamePool = new HashSet<>();

  private LastResourceCommit(TransactionProtocol<?> protocol, JoinableLog log, Epoch epoch) {
    this.protocol = protocol;
    this.log = log;
    this.epoch = epoch;
  }

  /** Returns an instance, or {@code null} if no participant is known to be the log's database. */
  static @Nullable LastResourceCommit of(
      TransactionProtocol<?> protocol,
      TransactionLog log,
      Epoch epoch,
      Collection<Participant> participants) {
    if (!(log instanceof JoinableLog joinable)) {
      return null;
    }
    LastResourceCommit last = new LastResourceCommit(protocol, joinable, epoch);
    for (Participant each : participants) {
      if (each.store() instanceof PostgresStore store && joinable.borrowsFrom(store.source())) {
        last.inSamePool.add(each.name());
      }
    }
    return last.sharesPool() || participants.stream().anyMatch(Participant::isLastResource)
        ? last
        : null;
  }

  boolean sharesPool() {
    return !inSamePool.isEmpty();
  }

  /**
   * Returns whether a branch whose connection comes from the log's pool can be the last resource,
   * which avoids borrowing a second connection for the decision. The last resource commits before
   * all others, so no other branch may precede it in the commit order. Its session must also still
   * have the search path and role that the log's statements need.
   */
  boolean canBeLastResource(EnlistedBranch part, EnlistedBranch firstToCommit) {
    return part.branch() instanceof PostgresBranch branch
        && inSamePool.contains(branch.participant())
        && part.commitOrder() == firstToCommit.commitOrder()
        && !branch.enlistedConnection().session().mayHaveChangedPathOrRole();
  }

  /**
   * Prepares the other writers, commits the last resource together with the decision, and then ends
   * the prepared branches accordingly.
   *
   * @param timeout how long to poll for the outcome if the response to the COMMIT is lost
   */
  CompletableFuture<Outcome<TxId>> commit(
      CommitStrategies strategies,
      TwoPhaseTransaction tx,
      EnlistedBranch[] writers,
      EnlistedBranch lastResource,
      Duration timeout) {
    PreparedBranches prepared = new PreparedBranches(writers.length);
    for (EnlistedBranch part : writers) {
      RollbackReason refusal = part.equals(lastResource) ? null : prepared.prepare(part);
      if (refusal != null) {
        return completedFuture(strategies.outcomes().undo(tx, refusal));
      }
    }
    if (prepared.isEmpty()) {
      return strategies.commitOnePhase(tx, lastResource);
    }
    PostgresBranch branch = (PostgresBranch) lastResource.branch();
    Instant at;
    try {
      at = log.now();
      log.append(
          branch.rawConnection(), epoch, protocol.enlist(tx.id(), prepared.opening().encode(), at));
    } catch (Throwable refused) {
      RollbackReason reason = RollbackReason.notLogged(String.valueOf(refused.getMessage()));
      return completedFuture(strategies.outcomes().undo(tx, reason));
    }
    Verdict verdict = lastResource.commitOnePhase();
    if (verdict instanceof Verdict.Unknown) {
      lastResource.markInDoubt();
      verdict = pollCommitResult(tx.id(), branch, timeout, tx.completion().scheduler());
    }
    CompletableFuture<Outcome<TxId>> outcome =
        finishPrepared(strategies, tx, prepared, at, verdict);
    if (outcome == null) {
      tx.setOutcomeLookup(() ->
          finishPrepared(strategies, tx, prepared, at, commitResult(tx.id(), branch)) != null);
      return completedFuture(
          new Outcome.Pending<>(
              tx.id(), Outcome.Direction.UNDECIDED, List.of(lastResource.name())));
    }
    return outcome;
  }

  /** Polls for the outcome of the COMMIT, which may still be unknown after {@code timeout}. */
  private Verdict pollCommitResult(TxId tx, Branch branch, Duration timeout, Scheduler scheduler) {
    Ticker ticker = scheduler.ticker();
    long deadline = ticker.nanos() + timeout.toNanos();
    Verdict commitResult = commitResult(tx, branch);
    for (int attempt = 1; isUnresolved(commitResult) && ticker.nanos() - deadline < 0; attempt++) {
      scheduler.await(new CompletableFuture<>(), POLL_BACKOFF.pauseAfter(attempt, attempt));
      commitResult = commitResult(tx, branch);
    }
    return commitResult;
  }

  /**
   * Looks up the outcome of the COMMIT. If a crash or failover has made the PostgreSQL transaction
   * ID unreliable, it reads the log, which contains the decision if and only if the COMMIT
   * succeeded.
   */
  private Verdict commitResult(TxId tx, Branch branch) {
    Verdict commitResult = branch.readBack();
    if (!(commitResult instanceof Verdict.Conflict)) {
      return commitResult;
    }
    try {
      return log.read(tx).isEmpty()
          ? new Verdict.No("its commit did not take effect")
          : Branch.NOTHING;
    } catch (Throwable unreachable) {
      return new Verdict.Unknown(unreachable.toString());
    }
  }

  private static boolean isUnresolved(Verdict commitResult) {
    return !(commitResult instanceof Verdict.Ok) && !(commitResult instanceof Verdict.No);
  }

  /**
   * Commits or rolls back the prepared branches to match the last resource. Returns {@code null} if
   * the outcome of its COMMIT is still unknown.
   */
  private static @Nullable CompletableFuture<Outcome<TxId>> finishPrepared(
      CommitStrategies strategies,
      TwoPhaseTransaction tx,
      PreparedBranches prepared,
      Instant at,
      Verdict commitResult) {
    return switch (commitResult) {
      case Verdict.Ok committed -> {
        tx.retainBranches(prepared.parts());
        yield strategies.deliverCommit(tx, prepared.opening(), at);
      }
      case Verdict.No(String error) ->
          completedFuture(
              strategies
                  .outcomes()
                  .undo(tx, new RollbackReason("the log's database did not commit", error)));
      case Verdict.Conflict conflict -> null;
      case Verdict.Unknown unknown -> null;
      case Verdict.Ongoing ongoing -> null;
    };
  }
}
