package io.quorate.compatibility.stored.transactions;

import static io.quorate.compatibility.stored.Readers.digest;
import static io.quorate.compatibility.stored.Readers.waitUntil;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.compatibility.stored.Backend;
import io.quorate.compatibility.stored.Fixture;
import io.quorate.compatibility.stored.Store;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.HeldBranches;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.StepContext;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/**
 * Rows under the optional indexes: a saga without an owner, a dead replica's saga, and a held
 * branch.
 */
public record Indexed(Backend backend) implements Store {

  static String script(String name) throws Exception {
    try (var in = Barrier.class.getResourceAsStream("/META-INF/quorate/sql/" + name + ".sql")) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  private static JdbcTransactionLog open(DataSource source, boolean createTables) {
    return JdbcTransactionLog.open(Logs.config(source).createTables(createTables).build());
  }

  private static SagaDefinition<String> order(int version, Step.Work<String> work) {
    var hold = Step.on(String.class).retriable("hold", work).timeout(Duration.ofHours(1));
    return SagaDefinition.named("order", version, String.class).guarded().then(hold).build();
  }

  private static SagaCoordinator share(JdbcTransactionLog log, SagaDefinition<?>... all)
      throws Exception {
    var config = Logs.RUNTIME.withLease(Duration.ofSeconds(20));
    SagaCoordinator sagas = SagaCoordinator.share(log, config, all);
    waitUntil("the coordinator holds the log", sagas::holdsLog);
    return sagas;
  }

  @Override
  public void read(Fixture fixture) throws Exception {
    DataSource source = backend.dataSource(fixture);
    Barrier barrier = backend.barrier();
    String database = backend.name().toLowerCase(Locale.ROOT);
    for (String name : List.of("log/" + database + "-polling", "barrier/" + database + "-held")) {
      fixture.report(name + ".sql has " + digest(script(name).getBytes(UTF_8)));
    }
    try (Connection connection = source.getConnection()) {
      for (var held : HeldBranches.of(barrier).olderThan(connection, Duration.ofDays(1), null, 9)) {
        fixture.report("%s holds since %s".formatted(held.tx(), held.startedAt()));
      }
    }
    List<String> ran = new CopyOnWriteArrayList<>();
    Step.Work<String> work =
        (call, in) -> barrier.execute(source, call.branch(), connection -> note(ran, call));
    try (var log = open(source, false);
        var sagas = share(log, order(1, work), order(2, work))) {
      waitUntil("all sagas end", () -> sagas.operator().unfinished(9).isEmpty());
      for (String id : List.of("owned", "unowned")) {
        fixture.report(
            id + " ends " + sagas.outcome(new TxId(id)).get().getClass().getSimpleName());
      }
    }
    fixture.report("the work runs for " + ran);
    // Both must accept the existing index.
    open(source, true).close();
    JdbcTransactionLog.createPollingIndex(source, "tx_");
  }

  private static byte[] note(List<String> ran, StepContext call) {
    ran.add(call.key());
    return new byte[1];
  }
}
