package io.quorate.twopc;

import static java.util.concurrent.CompletableFuture.completedFuture;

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
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Commits a transaction that has a branch in the database of the log (last resource commit). All
 * other branches are prepared; then the decision is written in that branch's own local transaction,
 * whose COMMIT makes both durable or neither. The log refuses it under an epoch that is not the
 * newest, and gives no newer one before it has ended.
 */
final class LastResourceCommit {
  private static final Retry ASK_AGAIN =
      Retry.exponential(Duration.ofMillis(20), Duration.ofSeconds(1));

  private final TransactionProtocol<?> protocol;
  private final JoinableLog log;
  private final Epoch epoch;
  private final Ticker ticker = Ticker.system();

  /** The participants that take their connections from the same pool as the log. */
  private final Set<String> inSamePool = new HashSet<>();

  private LastResourceCommit(TransactionProtocol<?> protocol, JoinableLog log, Epoch epoch) {
    this.protocol = protocol;
    this.log = log;
    this.epoch = epoch;
  }

  /** Returns {@code null} where no participant is known to be the log's database. */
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
    return last.sharesPool() || participants.stream().anyMatch(Participant::isLast) ? last : null;
  }

  boolean sharesPool() {
    return !inSamePool.isEmpty();
  }

  /**
   * Whether a branch from the log's pool can carry the decision, which then needs no second
   * connection from that pool.
   */
  boolean canCarry(EnlistedBranch part, EnlistedBranch firstToCommit) {
    return part.branch() instanceof PostgresBranch branch
        && inSamePool.contains(branch.participant())
        && part.commitOrder() == firstToCommit.commitOrder()
        && !branch.enlistedConnection().session().mayResolveOtherwise();
  }

  CompletableFuture<Outcome<TxId>> commit(
      Ending completion,
      TwoPhaseTransaction tx,
      EnlistedBranch[] writers,
      EnlistedBranch mine,
      Duration patience) {
    PreparedBranches held = new PreparedBranches(writers.length);
    for (EnlistedBranch part : writers) {
      String refusal = part.equals(mine) ? null : held.prepare(part);
      if (refusal != null) {
        return completedFuture(completion.undo(tx, refusal));
      }
    }
    if (held.isEmpty()) {
      return completion.commitDirectly(tx, mine);
    }
    PostgresBranch branch = (PostgresBranch) mine.branch();
    Instant at;
    try {
      at = log.now();
      log.append(branch.own(), epoch, protocol.enlist(tx.id(), held.opening().encode(), at));
    } catch (Throwable refused) {
      return completedFuture(completion.undo(tx, String.valueOf(refused.getMessage())));
    }
    Verdict said = mine.commitDirectly();
    if (said instanceof Verdict.Unknown) {
      mine.isInDoubt();
      said = askAgain(tx.id(), branch, patience);
    }
    CompletableFuture<Outcome<TxId>> outcome = settle(completion, tx, held, at, said);
    if (outcome == null) {
      tx.leaveInDoubt(() -> settle(completion, tx, held, at, fate(tx.id(), branch)) != null);
      return completedFuture(
          new Outcome.Pending<>(tx.id(), Outcome.Direction.UNDECIDED, List.of(mine.name())));
    }
    return outcome;
  }

  /**
   * The result of the COMMIT; still unknown if the database does not tell within {@code patience}.
   */
  private Verdict askAgain(TxId tx, Branch branch, Duration patience) {
    long deadline = ticker.nanos() + patience.toNanos();
    Verdict fate = fate(tx, branch);
    for (int attempt = 1; isOpen(fate) && ticker.nanos() - deadline < 0; attempt++) {
      LockSupport.parkNanos(ASK_AGAIN.pauseAfter(attempt, attempt).toNanos());
      fate = fate(tx, branch);
    }
    return fate;
  }

  /**
   * If the database cannot tell by the transaction's number, because it has failed meanwhile, the
   * log can: the decision is there if, and only if, the commit succeeded.
   */
  private Verdict fate(TxId tx, Branch branch) {
    Verdict fate = branch.readBack();
    if (!(fate instanceof Verdict.Conflict)) {
      return fate;
    }
    try {
      return log.read(tx).isEmpty()
          ? new Verdict.No("its commit did not take effect")
          : Branch.NOTHING;
    } catch (Throwable away) {
      return new Verdict.Unknown(away.toString());
    }
  }

  private static boolean isOpen(Verdict fate) {
    return !(fate instanceof Verdict.Ok) && !(fate instanceof Verdict.No);
  }

  /** Continues with the result of the COMMIT; {@code null} as long as that is not known. */
  private static @Nullable CompletableFuture<Outcome<TxId>> settle(
      Ending completion, TwoPhaseTransaction tx, PreparedBranches held, Instant at, Verdict fate) {
    return switch (fate) {
      case Verdict.Ok committed -> {
        tx.keep(held.parts());
        yield completion.carryOut(tx, held.opening(), at);
      }
      case Verdict.No(String reason) -> completedFuture(completion.undo(tx, reason));
      case Verdict.Conflict conflict -> null;
      case Verdict.Unknown unknown -> null;
      case Verdict.Ongoing ongoing -> null;
    };
  }
}
