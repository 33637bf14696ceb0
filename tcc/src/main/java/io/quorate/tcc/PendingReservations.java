package io.quorate.tcc;

import io.quorate.core.internal.tx.Deferral;
import io.quorate.core.internal.tx.UnstorableResultException;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.commitment.BranchPlan;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.machine.TxObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The reservations that interactive transactions wait for. Their code gets only answers that the
 * protocol has accepted: one that came after its timeout does not count.
 */
final class PendingReservations implements TxObserver {
  private final Map<TxId, Map<String, Reserving>> open = new ConcurrentHashMap<>();

  private record Reserving(Terms terms, CompletableFuture<byte[]> answer) {}

  void begin(TxId tx) {
    open.put(tx, new ConcurrentHashMap<>());
  }

  void end(TxId tx, String why) {
    Map<String, Reserving> left = open.remove(tx);
    if (left != null) {
      letGo(left, "", why);
    }
  }

  /**
   * The future answer of a branch that is about to be called; it fails with a {@link Refusal} if
   * the branch will not be held.
   */
  CompletableFuture<byte[]> expect(TxId tx, String branch, Terms terms) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    Map<String, Reserving> branches = open.get(tx);
    if (branches == null) {
      answer.completeExceptionally(new Refusal("transaction " + tx + " is over"));
    } else {
      branches.put(branch, new Reserving(terms, answer));
      if (!open.containsKey(tx)) {
        letGo(branches, "", "transaction " + tx + " is over");
      }
    }
    return answer;
  }

  /**
   * Fails the waiting reservations of a scope whose branches are cancelled; of all, where it is
   * empty.
   */
  void letGo(TxId tx, String scope, String why) {
    Map<String, Reserving> branches = open.get(tx);
    if (branches != null) {
      letGo(branches, scope, why);
    }
  }

  private static void letGo(Map<String, Reserving> branches, String scope, String why) {
    String prefix = scope.isEmpty() ? "" : scope + BranchPlan.SCOPE_SEPARATOR;
    branches.forEach(
        (branch, reserving) -> {
          if (branch.startsWith(prefix)) {
            reserving.answer.completeExceptionally(new Refusal(why));
          }
        });
  }

  @Override
  public void on(TxEvent event) {
    Map<String, Reserving> branches = open.get(event.tx());
    if (branches == null) {
      return;
    }
    if (event instanceof TxEvent.Answered(TxId tx, BranchRef ref, Verdict verdict)
        && ref.phase() == Phase.TRY) {
      Reserving reserving = branches.get(ref.branch());
      if (reserving != null) {
        answered(branches, reserving, ref, verdict);
      }
    } else if (event instanceof TxEvent.Decided(TxId tx, boolean forward, String why) && !forward) {
      letGo(branches, "", why);
    }
  }

  /** A branch that will not be held fails its whole scope, as in the protocol. */
  private static void answered(
      Map<String, Reserving> branches, Reserving reserving, BranchRef ref, Verdict verdict) {
    String branch = ref.branch();
    String scope = branch.substring(0, Math.max(0, branch.lastIndexOf(BranchPlan.SCOPE_SEPARATOR)));
    switch (verdict) {
      case Verdict.Ok(byte[] answer) -> reserving.answer.complete(answer);
      case Verdict.No(String reason) -> letGo(branches, scope, branch + " refused: " + reason);
      case Verdict.Conflict(String fact) ->
          letGo(branches, scope, branch + " is in conflict: " + fact);
      case Verdict.Unknown unknown -> {
        boolean isLast = !reserving.terms.tries().allowsAfter(ref.attempt());
        if (UnstorableResultException.isReportedBy(unknown)
            || (isLast && !Deferral.appliesTo(unknown))) {
          letGo(branches, scope, branch + " has no known outcome: " + unknown.cause());
        }
      }
      case Verdict.Ongoing ongoing -> {}
    }
  }
}
