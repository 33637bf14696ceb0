package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.waitUntil;
import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.TransactionView;
import io.quorate.saga.SagaCoordinator;
import java.util.TreeSet;

/** Reports transactions of any protocol through the operator API. */
final class Transactions {
  private Transactions() {}

  /** Waits until the transaction has ended, and reports it. */
  static void reportEnded(Fixture fixture, Operator operator, String id) {
    await(id).until(() -> operator.show(new TxId(id)).orElseThrow().isEnded());
    report(fixture, operator, id);
  }

  static void report(Fixture fixture, Operator operator, String id) {
    TransactionView view = operator.show(new TxId(id)).orElseThrow();
    ProtocolId protocol = view.protocol();
    Standing standing = requireNonNull(view.standing(), view.setAside());
    Object outcome =
        standing.outcome() instanceof Outcome.Done<byte[]> ? "Done" : standing.outcome();
    fixture.report(id, protocol.family(), protocol.name(), protocol.version(), outcome);
    for (Standing.Branch b : standing.branches()) {
      fixture.report("-", b.name(), "after", new TreeSet<>(b.after()), b.state(), b.detail());
    }
    view.decisions().forEach(decision -> fixture.report("-", decision.resolution(), decision.at()));
  }

  /** Resolves a parked branch during {@link Store#write}. */
  static void resolve(Operator operator, String id, String branch, Resolution.Action action) {
    operator.resolve(new TxId(id), new Resolution(branch, action, "ann", "ticket 88"));
  }

  /** Waits until a saga is no longer pending, and returns the type of its outcome. */
  static String awaitOutcome(SagaCoordinator sagas, String name) {
    TxId id = new TxId(name);
    waitUntil(name + " ends", () -> !(sagas.outcome(id).orElseThrow() instanceof Outcome.Pending));
    return sagas.outcome(id).orElseThrow().getClass().getSimpleName();
  }
}
