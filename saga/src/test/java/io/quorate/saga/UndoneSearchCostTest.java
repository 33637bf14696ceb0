package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.jdbc.sql.Statements;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.search.TransactionSearch;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.harness.Postgres;
import io.quorate.testsupport.Scaled;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Counts the statements that find 50 undone sagas among those of six days, on PostgreSQL. */
@Tag("extended")
@Tag("scaled")
@Timeout(1800)
class UndoneSearchCostTest {
  private static final long SIX_DAYS_SECONDS = Duration.ofDays(6).toSeconds();

  private final AtomicInteger statements = new AtomicInteger();

  static IntStream sizes() {
    return IntStream.of(Scaled.count(25_000, 100_000), Scaled.count(25_000, 1_000_000)).distinct();
  }

  private <T> T counting(Class<T> type, Object target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().startsWith("execute")) {
            statements.incrementAndGet();
          }
          try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            return Set.of(Connection.class, PreparedStatement.class, Statement.class)
                    .contains(returned)
                ? counting(returned, result)
                : result;
          } catch (InvocationTargetException failed) {
            throw failed.getCause();
          }
        };
    return type.cast(
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
  }

  /**
   * Runs a done and an undone saga in another shard, and copies their rows into the default one.
   */
  private static void fill(DataSource database, int count, Instant now) throws Exception {
    var steps = Step.on(Boolean.class);
    var order =
        SagaDefinition.named("order", 1, Boolean.class)
            .then(steps.compensatable("reserve", (call, pays) -> {}, (call, pays) -> {}))
            .then(
                steps.pivot(
                    "charge",
                    (call, pays) -> {
                      if (!pays) {
                        throw new Refusal("declined");
                      }
                    }))
            .build();
    var config = JdbcLogConfig.builder(database).shard("model").createTables(true).build();
    try (var log = JdbcTransactionLog.open(config);
        var sagas = SagaCoordinator.open(log, order)) {
      sagas.run(order, new TxId("true"), true);
      sagas.run(order, new TxId("false"), false);
    }
    // The IDs are in no order, and every other one of the newest hundred sagas is undone.
    String copies =
        """
        (select md5(n::text) as id, (n >= 100 or n %% 2 = 0)::text as model,
           %d - n::numeric * %d / %3$d as at from generate_series(0, %3$d - 1) n) c
        """
            .formatted(now.getEpochSecond(), SIX_DAYS_SECONDS, count);
    try (Connection connection = database.getConnection()) {
      for (String sql :
          List.of(
              "insert into tx_head (shard, tx, seq, status, due, held, epoch, started, changed)"
                  + " select 'default', id, seq, status, due, held, epoch, at, at from "
                  + copies
                  + " join tx_head on shard = 'model' and tx = model",
              "insert into tx_log (shard, tx, seq, kind, forced, epoch, body)"
                  + " select 'default', id, seq, kind, forced, epoch, body from "
                  + copies
                  + " join tx_log on shard = 'model' and tx = model order by at, seq",
              "vacuum analyze")) {
        Statements.update(connection, sql);
      }
    }
    JdbcTransactionLog.createSearchIndexes(database, "tx_");
  }

  private int statementsOf(String name, TransactionSearch search, TxQuery query) {
    statements.set(0);
    long began = System.nanoTime();
    List<TxSummary> found = search.find(query, 100);
    System.out.printf(
        "%s: %d statements, %d ms%n",
        name, statements.get(), Duration.ofNanos(System.nanoTime() - began).toMillis());
    assertThat(found).hasSize(50);
    return statements.get();
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void the_cost_follows_the_range_of_start_times(int count) throws Exception {
    DataSource database = Postgres.shared().newDatabase();
    Instant now = Instant.now();
    fill(database, count, now);
    var config =
        JdbcLogConfig.builder(counting(DataSource.class, database)).purgeEvery(Duration.ZERO);
    try (var log = JdbcTransactionLog.open(config.build())) {
      TransactionSearch search = TransactionSearch.of(log);
      TxQuery undone = TxQuery.all().undone();
      TxQuery lastHour = undone.startedFrom(now.minus(Duration.ofHours(1)));

      assertThat(statementsOf(count + ", last hour", search, lastHour)).isBetween(1, 10);
      assertThat(
              statementsOf(
                  count + ", last hour of one definition", search, lastHour.definition("order")))
          .isBetween(1, 10);
      assertThat(statementsOf(count + ", whole log", search, undone)).isBetween(1, 400);
      assertThat(
              statementsOf(count + ", whole log by age", search, undone.startedFrom(Instant.EPOCH)))
          .isBetween(1, 400);
    }
  }
}
