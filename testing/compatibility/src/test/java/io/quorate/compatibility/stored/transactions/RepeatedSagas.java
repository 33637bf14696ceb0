package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.FOREVER;

import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.retry.Retry;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One saga that was killed during its first charge, which is a repeat afterwards, and one that was
 * killed after its refund had called {@code markAlreadyUndone}.
 */
public final class RepeatedSagas implements Store {
  private static final List<String> IDS = List.of("marked", "charging");

  private final Map<String, List<String>> received = new ConcurrentHashMap<>();

  private SagaDefinition<String> order() {
    var api =
        ExternalApi.defaults().withOwnClient(true).withKeyLifetime(FOREVER).withSettling(false);
    var steps = Step.on(String.class);
    var hold = steps.compensatable("hold", (call, id) -> {}, this::release);
    var pay = steps.compensatable("pay", this::charge, this::refund).undoRetry(Retry.never());
    return SagaDefinition.named("order", 1, String.class)
        .then(hold.timeout(Duration.ofHours(1)))
        .then(pay.timeout(Duration.ofHours(1)).external(api))
        .then(steps.pivot("ship", this::ship))
        .build();
  }

  private List<String> calls(String id) {
    return received.computeIfAbsent(id, any -> new CopyOnWriteArrayList<>());
  }

  private void charge(StepContext call, String id) {
    calls(id).add(call.isRepeat() ? "repeated charge" : "first charge");
  }

  private void ship(StepContext call, String id) {
    if (id.equals("marked")) {
      throw new Refusal("sold out");
    }
  }

  private void refund(StepContext call, String id) {
    calls(id).add("refund");
    call.markAlreadyUndone();
  }

  private void release(StepContext call, String id) {
    calls(id).add("release");
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    try (var log = FileTransactionLog.open(fixture.directory, Logs.FILES)) {
      try (var sagas = SagaCoordinator.open(log, Logs.RUNTIME, order())) {
        for (String name : IDS) {
          fixture.report(
              name, "ends", Transactions.awaitOutcome(sagas, name), "after", calls(name));
        }
      }
    }
  }
}
