package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.MySql;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A coordinator is killed while its pivots are in flight. One has paid behind the barrier, and 20
 * are invalid. After the restart, all of them refuse before they reach the barrier.
 */
@Tag("extended")
@Timeout(300)
final class KilledPivotTest {
  private static final TxId PAID = new TxId("paid");
  private static final List<TxId> INVALID =
      IntStream.range(0, 20).mapToObj(i -> new TxId("invalid/" + i)).toList();
  private static final RuntimeConfig CONFIG =
      RuntimeConfig.defaults().withOwner("shop").withLease(ofMinutes(5));

  @ParameterizedTest
  @CsvSource({
    "postgresql, true", "mysql, true", "mariadb, true",
    "postgresql, false", "mysql, false", "mariadb, false"
  })
  void a_paid_pivot_is_parked_and_invalid_orders_are_undone(String product, boolean hasBarrier)
      throws Exception {
    String url =
        product.equals("mariadb")
            ? MySql.shared(MySql.Product.MARIADB).newDatabase()
            : Wallets.newDatabase(product);
    try (ChildProcess first =
        Command.java(KilledPivotTest.class, Command.SHORT_LIVED).with(url, hasBarrier).start()) {
      first.awaitReady("in flight");
      first.kill();
      first.awaitExit();
    }
    var saga =
        order((call, order) -> {
          throw new Refusal("unknown voucher");
        });

    try (var pool = pool(url);
        var log = log(pool);
        var sagas = SagaCoordinator.open(log, CONFIG, saga)) {
      for (TxId id : INVALID) {
        assertThat(awaitEnd(sagas, id))
            .isEqualTo(new Outcome.Undone<>(id, "pay refused: unknown voucher"));
      }
      if (hasBarrier) {
        assertThat(awaitEnd(sagas, PAID).toString())
            .contains("Parked", "refused after a possible change: unknown voucher");
      }
    }
  }

  /** Takes a JDBC URL, and whether that database has a barrier. Blocks inside the pivots. */
  public static void main(String[] arguments) throws Exception {
    DataSource pool = pool(arguments[0]);
    Barrier barrier = arguments[0].contains("postgres") ? Barrier.postgres() : Barrier.mysql();
    Wallets wallets = Boolean.parseBoolean(arguments[1]) ? new Wallets(pool, barrier) : null;
    List<TxId> ids =
        wallets == null ? INVALID : Stream.concat(INVALID.stream(), Stream.of(PAID)).toList();
    var inFlight = new CountDownLatch(ids.size());
    var saga =
        order((call, order) -> {
          if (call.tx().equals(PAID)) {
            wallets.handle(call.branch(), 40);
          }
          inFlight.countDown();
          new CountDownLatch(1).await();
        });
    var sagas = SagaCoordinator.open(log(pool), CONFIG, saga);
    for (TxId id : ids) {
      sagas.start(saga, id, "lamp");
    }
    inFlight.await();
    System.out.println("in flight");
    System.in.readAllBytes();
  }

  private static SagaDefinition<String> order(Step.Work<String> pay) {
    return Running.saga(1, Step.on(String.class).pivot("pay", pay).timeout(ofMinutes(10)));
  }

  private static HikariDataSource pool(String url) {
    var pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    return pool;
  }

  private static JdbcTransactionLog log(DataSource pool) throws SQLException {
    return JdbcTransactionLog.open(JdbcLogConfig.builder(pool).createTables(true).build());
  }

  private static Outcome<?> awaitEnd(SagaCoordinator sagas, TxId id) {
    return await()
        .until(() -> sagas.outcome(id).orElseThrow(), end -> !(end instanceof Outcome.Pending));
  }
}
