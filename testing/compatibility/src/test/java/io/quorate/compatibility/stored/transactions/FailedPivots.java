package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Fixture.LONG;
import static io.quorate.testsupport.Await.await;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Receipt;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Pivots between two calls. {@code paid} has failed after its barrier applied, so it has the fact
 * {@code Applied}, and {@code unpaid} has only failed. {@code pending} waits for a poll. After the
 * restart each of them refuses, which counts only for {@code unpaid}.
 */
public record FailedPivots(Backend backend) implements Store {
  private static final List<String> IDS = List.of("paid", "unpaid", "pending");
  private static final Retry TWICE = Retry.exponential(LONG, LONG).attempts(2);

  @Override
  public void write(Fixture fixture) throws Exception {
    SagaDefinition<String> order = order(fixture);
    SagaDefinition<String> payout = payout(fixture);
    var sagas = SagaCoordinator.open(backend.log(fixture), Logs.RUNTIME, order, payout);
    for (String name : IDS) {
      TxId id = new TxId(name);
      sagas.start(name.equals("pending") ? payout : order, id, name);
      await().until(() -> sagas.operator().show(id).orElseThrow().history().size() == 2);
    }
    // The fsync of this start includes the lazy records before it.
    sagas.start(order, new TxId("last"), "last");
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    try (var sagas =
        SagaCoordinator.open(backend.log(fixture), Logs.RUNTIME, order(fixture), payout(fixture))) {
      for (String name : IDS) {
        Transactions.resolve(sagas.operator(), name, "pay", Resolution.Action.RETRY);
        fixture.report(name, "ends", Transactions.awaitOutcome(sagas, name));
      }
    }
  }

  private static SagaDefinition<String> order(Fixture fixture) {
    Step.Call<String> pay =
        (call, name) -> {
          if (!fixture.isWriting) {
            return new Verdict.No("no funds");
          }
          if (name.equals("paid")) {
            Receipt.APPLIED.issue(call.branch());
          }
          return new Verdict.Unknown("the mail server is down");
        };
    return SagaDefinition.named("order", 1, String.class)
        .then(Step.on(String.class).pivotCall("pay", Codec.nothing(), pay).retry(TWICE))
        .build();
  }

  private static SagaDefinition<String> payout(Fixture fixture) {
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(Duration.ofDays(36_500));
    Step.Call<String> send =
        (call, name) -> fixture.isWriting ? new Verdict.Ongoing(LONG) : new Verdict.No("no funds");
    var pay =
        Step.on(String.class)
            .externalPivot("pay", Codec.nothing(), api, send, (call, name) -> Optional.empty());
    return SagaDefinition.named("payout", 1, String.class).then(pay.retry(Retry.never())).build();
  }
}
