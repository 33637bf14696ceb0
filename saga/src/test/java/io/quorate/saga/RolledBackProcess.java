package io.quorate.saga;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.nio.file.Path;
import java.util.List;

/** Finishes the sagas in a log; compiled against nothing that the first release lacks. */
final class RolledBackProcess {
  private RolledBackProcess() {}

  static SagaDefinition<String> definition() {
    Steps<String> steps = Step.on(String.class);
    return SagaDefinition.named("order", 1, String.class)
        .then(steps.compensatable("hold", (c, order) -> {}, (c, order) -> {}))
        .then(steps.pivot("pay", (c, order) -> {}))
        .build();
  }

  /** Takes the log's directory and the ids, and prints the kind of each outcome. */
  public static void main(String[] arguments) throws Exception {
    var saga = definition();
    try (var log = FileTransactionLog.open(Path.of(arguments[0]));
        var sagas = SagaCoordinator.open(log, saga)) {
      for (String id : List.of(arguments).subList(1, arguments.length)) {
        var outcome = sagas.run(saga, new TxId(id), "lamp");
        System.out.println(id + " " + outcome.getClass().getSimpleName());
      }
    }
  }
}
