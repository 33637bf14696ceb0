package io.quorate.compatibility.stored.transactions;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Sagas whose charge, at an API without keys, has the mark of a queued action. At the kill, {@code
 * sent} had ended its wait and was charging, {@code queued} and {@code expired} still waited, and
 * {@code cancelled} was releasing its first step. Written with the clock in 2020.
 */
public final class QueuedSagas implements Store {
  private static final Duration LONG = Duration.ofHours(1);
  private static final List<String> IDS = List.of("sent", "queued", "expired", "cancelled");

  private final Map<String, List<String>> received = new ConcurrentHashMap<>();
  private final SagaDefinition<String> order;
  private final SagaDefinition<String> brief;

  /** Creates the two definitions, which share their steps. */
  public QueuedSagas() {
    var steps = Step.on(String.class);
    var hold = steps.compensatable("hold", (call, id) -> {}, this::release).timeout(LONG);
    var pay =
        steps
            .compensatable("pay", this::charge, (call, id) -> calls(id).add("refund"))
            .timeout(LONG)
            .external(ExternalApi.defaults().withOwnClient(true))
            .atMost(1);
    order = SagaDefinition.named("order", 1, String.class).then(hold).then(pay).build();
    brief =
        SagaDefinition.named("brief", 1, String.class).then(hold).then(pay).deadline(LONG).build();
  }

  private List<String> calls(String id) {
    return received.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  private void charge(StepContext call, String id) {
    calls(id).add(call.isRepeat() ? "repeated charge" : "first charge");
  }

  private void release(StepContext call, String id) {
    calls(id).add("release");
  }

  @Override
  public void read(Fixture fixture) throws Exception {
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
