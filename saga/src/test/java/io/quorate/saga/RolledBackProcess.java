package io.quorate.saga;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Finishes the sagas in a log. It runs on earlier releases, so it uses only the first release's
 * API.
 */
final class RolledBackProcess {
  private RolledBackProcess() {}

  static SagaDefinition<String> definition() {
    return builder().build();
  }

  static SagaBuilder<String> builder() {
    Steps<String> steps = Step.on(String.class);
    return SagaDefinition.named("order", 1, String.class)
        .then(steps.compensatable("hold", (c, order) -> {}, (c, order) -> {}))
        .then(steps.pivot("pay", (c, order) -> {}));
  }

  /** Takes the log's directory or JDBC URL and the ids, and prints the kind of each outcome. */
  public static void main(String[] arguments) throws Exception {
    var saga = definition();
    try (var log = open(arguments[0]);
        var sagas = SagaCoordinator.open(log, saga)) {
      for (String id : List.of(arguments).subList(1, arguments.length)) {
        var outcome = sagas.run(saga, new TxId(id), "lamp");
        System.out.println(id + " " + outcome.getClass().getSimpleName());
      }
      if (log instanceof JdbcTransactionLog jdbc) {
        System.out.println("purged " + jdbc.purge(100));
      }
    }
  }

  private static TransactionLog open(String location) throws Exception {
    if (!location.startsWith("jdbc:")) {
      return FileTransactionLog.open(Path.of(location));
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(location);
    return JdbcTransactionLog.open(JdbcLogConfig.builder(source).purgeEvery(Duration.ZERO).build());
  }
}
