package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.FOREVER;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Sagas that were cancelled during a charge, and killed while they settled it, or during the refund
 * after that. One has an ID so long that its keys are digests. Written with the clock in 2020.
 */
public final class SettlingSagas implements Store {
  private static final List<String> IDS =
      List.of("charged", "declined", "expired", "refunding", "order/0123456789abcdef012");

  private final Map<String, List<String>> received = new ConcurrentHashMap<>();

  private SagaDefinition<String> order(String name, Duration keyLifetime) {
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(keyLifetime);
    var steps = Step.on(String.class);
    var pay = steps.compensatable("pay", String.class, this::charge, this::refund);
    return SagaDefinition.named(name, 1, String.class)
        .then(steps.compensatable("hold", (call, id) -> {}, (call, id) -> calls(id).add("release")))
        .then(
            pay.timeout(Duration.ofHours(1)).external(api.withSettling(true).withKeyLengthMax(34)))
        .build();
  }

  private List<String> calls(String id) {
    return received.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  private String charge(StepContext call, String id) {
    calls(id).add("charge " + call.key());
    if (id.equals("declined")) {
      throw new Refusal("declined");
    }
    return "ch_after";
  }

  private void refund(StepContext call, String id, Optional<String> charge) {
    calls(id)
        .add("refund %s of %s, %s".formatted(call.key(), call.actionKey(), charge.orElse("?")));
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    var order = order("order", FOREVER);
    var brief = order("brief", Duration.ofDays(1));
    try (var log = FileTransactionLog.open(fixture.directory, Logs.FILES)) {
      try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, order, brief)) {
        for (String name : IDS) {
          fixture.report(
              name, "ends", Transactions.awaitOutcome(sagas, name), "after", calls(name));
        }
      }
    }
  }
}
