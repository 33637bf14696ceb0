package io.quorate.twopc;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.runtime.RuntimeHandle;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.twopc.TwoPhaseTransaction.Stage;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers in-doubt transactions: rolls back those that are out of time, and ends prepared branches
 * that no coordinator is working on.
 *
 * <p>A prepared branch whose transaction the log does not know is rolled back: <em>presumed
 * abort</em>. That is safe for a transaction of an earlier epoch or a removed replica, because the
 * log rejects its decisions, and for one of this epoch that is not in flight in this process,
 * because no other process could decide it. A former coordinator that does not know yet that it has
 * been replaced may prepare a branch at any time; it can never commit it, and the next sweep finds
 * it.
 */
final class InDoubtRecovery {
  private static final Logger LOGGER = LoggerFactory.getLogger(TwoPhaseCoordinator.class);

  private final RuntimeHandle runtime;
  private final Branches branches;
  private final Sessions sessions;
  private final Ticker ticker;
  private final Set<String> silent = ConcurrentHashMap.newKeySet();

  InDoubtRecovery(RuntimeHandle runtime, Branches branches, Sessions sessions, Ticker ticker) {
    this.runtime = runtime;
    this.branches = branches;
    this.sessions = sessions;
    this.ticker = ticker;
  }

  /** Closes the connections of transactions whose time is up. */
  void expire() {
    long now = ticker.nanos();
    for (TwoPhaseTransaction tx : branches.live().values()) {
      if ((tx.deadlineNanos() - now < 0 && tx.compareAndSetStage(Stage.ACTIVE, Stage.EXPIRED))
          || (tx.isUnattended() && tx.endChecks())) {
        LOGGER.warn("transaction out of time tx={}", tx.id());
        branches.live().remove(tx.id());
        for (EnlistedBranch part : tx.parts()) {
          // A driver may wait for the statement that is running.
          Thread.startVirtualThread(part.branch()::abandon);
        }
      }
    }
  }

  /** Continues transactions whose callers were told that the outcome is not known. */
  void remind() {
    for (TwoPhaseTransaction tx : branches.live().values()) {
      if (!tx.isUndecided() || tx.settles() || runtime.active().isEmpty()) {
        continue;
      }
      var unused =
          runtime
              .get()
              .cancel(tx.id(), "undecided for longer than its caller has waited")
              .whenComplete(
                  (standing, refused) -> {
                    if (refused instanceof IllegalArgumentException) {
                      forgotten(tx);
                    }
                  });
    }
  }

  /** The log lost its first record, and with it the transaction: no decision was ever taken. */
  private void forgotten(TwoPhaseTransaction tx) {
    for (EnlistedBranch part : tx.parts()) {
      Verdict unused = part.perform(Phase.CANCEL, 1);
    }
    tx.releaseReaders(false);
    branches.live().remove(tx.id());
  }

  /** Ends prepared branches that no coordinator is working on. */
  void sweep() {
    if (!(runtime instanceof RuntimeHandle.Fixed)) {
      branches.live().values().forEach(this::dropIfEndedElsewhere);
    }
    for (Participant participant : branches.participants()) {
      try {
        for (ResourceManager.Prepared found : participant.store().prepared()) {
          settle(participant, found);
        }
        if (silent.remove(participant.name())) {
          LOGGER.info("participant available again participant={}", participant);
        }
      } catch (Throwable away) {
        if (silent.add(participant.name()) && runtime.active().isPresent()) {
          LOGGER.warn(
              "participant unavailable participant={} cause={}", participant, away.toString());
        }
      }
    }
  }

  /** Frees the connections of a transaction that another replica has taken over and ended. */
  private void dropIfEndedElsewhere(TwoPhaseTransaction tx) {
    if (tx.stage() == Stage.ACTIVE
        || !(tx.isUnattended() || tx.deadlineNanos() - ticker.nanos() < 0)) {
      return;
    }
    TransactionView ended =
        runtime.operator().show(tx.id()).filter(TransactionView::isEnded).orElse(null);
    if (ended != null && branches.live().remove(tx.id(), tx)) {
      tx.releaseReaders(ended.standing().outcome() instanceof Outcome.Done);
      for (EnlistedBranch part : tx.all()) {
        part.branch().leave();
      }
    }
  }

  private void settle(Participant participant, ResourceManager.Prepared found) {
    BranchId id = found.id();
    InDoubt.Fate fate = fate(id);
    if (id == null
        || runtime.active().isEmpty()
        || (fate != InDoubt.Fate.COMMITS && fate != InDoubt.Fate.ROLLS_BACK)) {
      return;
    }
    boolean commit = fate == InDoubt.Fate.COMMITS;
    Verdict verdict = participant.store().finish(id, commit, Branch.NOTHING.result(), 1);
    LOGGER.warn(
        "in-doubt branch ended participant={} id={} commit={} answer={}",
        participant,
        found.globalId(),
        commit,
        verdict);
  }

  /** How a prepared branch has to end. */
  private InDoubt.Fate fate(@Nullable BranchId id) {
    Sessions.Session session = sessions.current();
    TxNames names = session.names();
    if (id == null || !names.isOurs(id.tx())) {
      return InDoubt.Fate.FOREIGN;
    }
    TxId tx = id.tx();
    long epoch = names.epoch(tx);
    // Checked before the log is read: until it is fenced, a coordinator can still add a decision.
    if (branches.live().containsKey(tx)
        || (epoch != session.runtime().epoch().number() && !runtime.isFenced(epoch))) {
      return InDoubt.Fate.UNDER_WAY;
    }
    Outcome<byte[]> known = runtime.outcome(tx).orElse(null);
    return switch (known) {
      case null -> InDoubt.Fate.ROLLS_BACK;
      case Outcome.Undone<byte[]> undone -> InDoubt.Fate.ROLLS_BACK;
      case Outcome.Done<byte[]> done -> InDoubt.Fate.COMMITS;
      case Outcome.Pending<byte[]> pending -> InDoubt.Fate.UNDER_WAY;
      case Outcome.Parked<byte[]> parked -> InDoubt.Fate.UNDER_WAY;
      case Outcome.Hazard<byte[]> hazard -> InDoubt.Fate.UNDER_WAY;
    };
  }

  InDoubt inDoubt() {
    List<InDoubt.Prepared> found = new ArrayList<>();
    Map<String, String> without = new HashMap<>();
    for (Participant participant : branches.participants()) {
      try {
        for (ResourceManager.Prepared each : participant.store().prepared()) {
          BranchId id = each.id();
          InDoubt.Fate fate = fate(id);
          TxId tx = id == null || fate == InDoubt.Fate.FOREIGN ? null : id.tx();
          found.add(
              new InDoubt.Prepared(participant.name(), each.globalId(), tx, fate, each.since()));
        }
      } catch (SQLException away) {
        without.put(participant.name(), away.toString());
      }
    }
    return new InDoubt(found, without);
  }
}
