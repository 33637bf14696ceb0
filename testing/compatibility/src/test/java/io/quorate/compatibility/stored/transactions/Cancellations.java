package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.CancelledOrders;
import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.internal.tx.commitment.CommitmentTimeline;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.internal.tx.console.TimelineEvent;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaTimeline;

/** A saga or a TCC transaction that an operator has cancelled, and whose rollback is parked. */
public record Cancellations(Backend backend, boolean isSaga) implements Store {
  @Override
  public void write(Fixture fixture) throws Exception {
    var orders = new CancelledOrders(true);
    if (isSaga) {
      orders.cancelSaga(backend.log(fixture));
    } else {
      orders.cancelTcc(backend.log(fixture));
    }
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var orders = new CancelledOrders(false);
    TransactionLog log = backend.log(fixture);
    Timeline timeline =
        isSaga
            ? new SagaTimeline().read(log.read(CancelledOrders.SAGA))
            : new CommitmentTimeline().read(log.read(CancelledOrders.TCC));
    timeline.events().stream()
        .filter(event -> event.type() == TimelineEvent.EventType.ROLLBACK)
        .forEach(event -> fixture.report(event.by(), "has", event.detail()));
    fixture.report(isSaga ? orders.finishSaga(log) : orders.finishTcc(log));
  }
}
