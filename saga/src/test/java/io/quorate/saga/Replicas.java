package io.quorate.saga;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/** Equal replicas on a shard of their own, and a participant that records its effects in SQL. */
final class Replicas implements AutoCloseable {
  static final RuntimeConfig CONFIG =
      RuntimeConfig.defaults()
          .withLease(Duration.ofMinutes(5))
          .withPollInterval(Duration.ofMillis(20))
          .withCloseWait(Duration.ZERO);

  private static final AtomicInteger SHARDS = new AtomicInteger();

  /** One instance, with a log object of its own. */
  record Instance(SagaCoordinator sagas, JdbcTransactionLog log, DatabaseLink link) {
    /** Waits until this replica has completed at least one full poll for sagas to claim. */
    void awaitPolls() throws InterruptedException {
      CountDownLatch polls = new CountDownLatch(3);
      link.hook =
          (sql, isResponse) -> {
            if (isResponse && DatabaseLink.isPoll(sql)) {
              polls.countDown();
            }
          };
      polls.await();
    }
  }

  private final String shard = "replicas-" + SHARDS.incrementAndGet();
  private final DataSource database;
  private final List<Instance> instances = new ArrayList<>();

  Replicas(DataSource database) {
    this.database = database;
  }

  static HikariDataSource prepare(String url) throws SQLException {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    pool.setMaximumPoolSize(40);
    JdbcTransactionLog.createTables(pool, "tx_");
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      (url.startsWith("jdbc:postgresql:") ? Barrier.postgres() : Barrier.mysql())
          .createTable(connection);
      statement.execute("create table effect (number serial, tx text, what text)");
    }
    return pool;
  }

  TxId id(String name) {
    return new TxId(shard + "/" + name);
  }

  JdbcLogConfig.Builder logOn(DataSource source) {
    return JdbcLogConfig.builder(source)
        .shard(shard)
        .retention(Duration.ofNanos(1))
        .purgeEvery(Duration.ZERO);
  }

  Instance start(SagaDefinition<?>... sagas) {
    return start(CONFIG, sagas);
  }

  Instance start(RuntimeConfig config, SagaDefinition<?>... sagas) {
    DatabaseLink link = new DatabaseLink(database);
    JdbcTransactionLog log = JdbcTransactionLog.open(logOn(link.source).build());
    instances.add(new Instance(SagaCoordinator.share(log, config, sagas), log, link));
    return instances.getLast();
  }

  /**
   * Returns a saga of the steps hold, pay and ship behind the barrier. Paying is refused for the
   * input "declined". {@code before} runs before each action and compensation.
   */
  SagaDefinition<String> order(int version, Step.Work<String> before) {
    return order(
        version,
        Retry.exponential(Duration.ofMillis(5), Duration.ofMillis(20)).attempts(3),
        before);
  }

  SagaDefinition<String> order(int version, Retry retry, Step.Work<String> before) {
    Steps<String> steps = Step.on(String.class);
    Step.Call<String> action = (call, input) -> perform(before, call, input);
    var order = SagaDefinition.named("order", version, String.class);
    for (Step<String, byte[]> step :
        List.of(
            steps.compensatableCall(
                "hold", Codec.bytes(), action, (call, input, held) -> perform(before, call, input)),
            steps.pivotCall("pay", Codec.bytes(), action),
            steps.retriableCall("ship", Codec.bytes(), action))) {
      order = order.then(step.retry(retry).timeout(Duration.ofMinutes(5)));
    }
    return order.build();
  }

  private Verdict perform(Step.Work<String> before, StepContext call, String input)
      throws Exception {
    before.run(call, input);
    return effect(call.branch(), input);
  }

  Verdict effect(BranchRef ref, String input) {
    return Barrier.postgres()
        .execute(
            database,
            ref,
            connection -> {
              if (ref.branch().equals("pay") && input.equals("declined")) {
                throw new Refusal("declined");
              }
              try (var insert =
                  connection.prepareStatement("insert into effect (tx, what) values (?, ?)")) {
                insert.setString(1, ref.tx().value());
                insert.setString(2, (ref.phase() == Phase.CANCEL ? "undo " : "") + ref.branch());
                insert.executeUpdate();
              }
              return new byte[0];
            });
  }

  List<String> effects(TxId id) throws SQLException {
    return texts("select what from effect where tx = ? order by number", id.value());
  }

  List<String> members() throws SQLException {
    return query("select number from tx_member where shard = ? order by number");
  }

  /** Runs a query whose parameter is the shard. */
  List<String> query(String sql) throws SQLException {
    return texts(sql, shard);
  }

  private List<String> texts(String sql, String parameter) throws SQLException {
    try (Connection connection = database.getConnection();
        var select = connection.prepareStatement(sql)) {
      select.setString(1, parameter);
      List<String> all = new ArrayList<>();
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          all.add(row.getString(1));
        }
      }
      return all;
    }
  }

  @Override
  public void close() {
    for (Instance each : instances) {
      each.link().hook = DatabaseLink.HEALTHY;
      each.sagas().close();
      each.log().close();
    }
  }
}
