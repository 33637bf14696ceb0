package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A payout that has parked unsent: {@code the request was turned away}. Its key has expired since,
 * so only that phrase lets an operator's retry send it.
 */
public final class UnsentPayout implements Store {
  private static final String ID = "payout";

  /** Each request of the writer takes a day. */
  private final AtomicLong days = new AtomicLong();

  @Override
  public void write(Fixture fixture) throws Exception {
    SagaDefinition<String> payout = payout(fixture);
    Ticker ticker = () -> Ticker.system().nanos() + Duration.ofDays(days.get()).toNanos();
    var log = Backend.fileLog(fixture, ticker);
    SagaCoordinator.open(log, Backend.runtime(), payout).run(payout, new TxId(ID), ID);
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var log = Backend.FILE.log(fixture);
    try (var sagas = SagaCoordinator.open(log, Backend.runtime(), payout(fixture))) {
      var stored = sagas.operator().show(new TxId(ID)).orElseThrow().standing();
      stored.branches().forEach(pay -> fixture.report(ID, pay.state(), pay.detail()));
      Transactions.resolve(sagas.operator(), ID, "pay", Resolution.Action.RETRY);
      fixture.report(ID, "ends", Transactions.awaitOutcome(sagas, ID));
    }
    fixture.reportCalls();
  }

  private SagaDefinition<String> payout(Fixture fixture) {
    Step.Call<String> send =
        (call, name) -> {
          if (fixture.isWriting) {
            days.incrementAndGet();
            return Verdict.Unknown.notSent("HTTP 429");
          }
          fixture.called(name, "isRepeat", call.isRepeat());
          return new Verdict.Ok(new byte[0]);
        };
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(Duration.ofHours(23));
    var pay =
        Step.on(String.class)
            .externalPivot("pay", Codec.nothing(), api, send, (_, _) -> Optional.empty());
    return SagaDefinition.named("payout", 1, String.class).then(pay).build();
  }
}
