package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.harness.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Orders for one row of stock keep arriving while its database is unavailable, with a branch still
 * prepared. When it returns, they fill the pool and wait for that branch's row.
 */
@Timeout(300)
@Tag("repeat")
final class OrdersAfterAnOutageTest {
  private static final int POOL_SIZE = 3;
  private static final Duration ARRIVAL_INTERVAL = Duration.ofMillis(100);

  /** No order expires, so none frees a connection that the commit could get by chance. */
  private static final TwoPhaseConfig CONFIG =
      Banks.CONFIG.withTimeout(Duration.ofDays(1)).withCallTimeout(Duration.ofSeconds(2));

  private enum Network {
    FAILS_AT_NEXT_COMMIT,
    DOWN,
    /** Lets orders through, so that they always win the race for the reopened connections. */
    DROPS_COMMITS,
    HEALTHY
  }

  @RegisterExtension final AutoCloser opened = new AutoCloser();
  private final CompletableFuture<Void> outageBegan = new CompletableFuture<>();
  private final AtomicInteger lateOrdersDone = new AtomicInteger();
  private volatile Network network = Network.FAILS_AT_NEXT_COMMIT;
  private ExecutorService customers;
  private PGSimpleDataSource stockDatabase;
  private PGSimpleDataSource ordersDatabase;
  private TcpProxy proxy;
  private HikariDataSource stockPool;
  private Participant stock;
  private Participant orders;
  private TwoPhaseCoordinator coordinator;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    stockDatabase = Postgres.shared().newDatabase();
    ordersDatabase = Postgres.shared().newDatabase();
    Sql.execute(stockDatabase, "create table stock (sold int)", "insert into stock values (0)");
    Sql.execute(ordersDatabase, "create table orders (quantity int)");
    customers = Executors.newVirtualThreadPerTaskExecutor();
    opened.<AutoCloseable>add(customers::shutdownNow);
    proxy = opened.add(new TcpProxy(Postgres.shared().port(), this::forward));
    String url =
        "jdbc:postgresql://localhost:%d/%s?sslmode=disable"
            .formatted(proxy.port(), stockDatabase.getDatabaseName());
    stockPool = opened.add((HikariDataSource) Pool.HIKARI.of(url, POOL_SIZE));
    stock = Participant.postgres("stock", stockPool);
    orders = Participant.postgres("orders", opened.add(Pools.of(ordersDatabase.getUrl())));
    var log = opened.add(FileTransactionLog.open(directory, Banks.LOG));
    coordinator = opened.add(TwoPhaseCoordinator.open(log, CONFIG, stock, orders));
  }

  @Test
  void later_orders_complete_although_earlier_ones_have_filled_the_pool() throws Exception {
    customers.submit(this::orderUntilTheOutage);
    await("the outage").until(outageBegan::isDone);
    Future<?> arrivals = customers.submit(this::keepOrdering);
    await("a queue for the pool")
        .until(() -> stockPool.getHikariPoolMXBean().getThreadsAwaitingConnection() > POOL_SIZE);
    network = Network.DROPS_COMMITS;
    await("a pool that waits for the row").until(() -> sessionsWaitingForALock() >= POOL_SIZE);
    assertThat(preparedIn(stockDatabase)).isOne();

    network = Network.HEALTHY;

    await("orders that arrived after the outage").until(() -> lateOrdersDone.get() >= 10);
    arrivals.cancel(true);
    customers.close();
    await().until(() -> preparedIn(stockDatabase) + preparedIn(ordersDatabase) == 0);
    assertThat(Sql.number(stockDatabase, "select sold from stock"))
        .isEqualTo(Sql.number(ordersDatabase, "select sum(quantity) from orders"))
        .isGreaterThan(lateOrdersDone.get());
  }

  /** Normally places one order, but a slow machine may undo it before its commit phase. */
  private Void orderUntilTheOutage() throws SQLException {
    while (!outageBegan.isDone()) {
      order();
    }
    return null;
  }

  /** Places orders at a fixed rate, without waiting for their outcomes, until interrupted. */
  private Void keepOrdering() throws InterruptedException {
    while (true) {
      boolean isLate = network == Network.HEALTHY;
      customers.submit(() -> {
        if (order() instanceof Outcome.Done && isLate) {
          lateOrdersDone.incrementAndGet();
        }
        return null;
      });
      Thread.sleep(ARRIVAL_INTERVAL);
    }
  }

  private Outcome<String> order() throws SQLException {
    return coordinator.run(tx -> {
      Sql.execute(tx.connection(stock), "update stock set sold = sold + 1");
      Sql.execute(tx.connection(orders), "insert into orders values (1)");
      return "ordered";
    });
  }

  private void forward(TcpProxy.Link link) throws IOException {
    try {
      for (byte[] request; (request = link.read()).length > 0; ) {
        boolean isCommit = new String(request, ISO_8859_1).contains("commit prepared");
        if (isCommit && network == Network.FAILS_AT_NEXT_COMMIT) {
          network = Network.DOWN;
          proxy.links().forEach(TcpProxy.Link::close);
          outageBegan.complete(null);
          return;
        }
        if (network == Network.DOWN || (isCommit && network == Network.DROPS_COMMITS)) {
          return;
        }
        link.server.getOutputStream().write(request);
      }
    } finally {
      link.close();
    }
  }

  private long sessionsWaitingForALock() throws SQLException {
    return Sql.number(
        stockDatabase,
        "select count(*) from pg_stat_activity"
            + " where datname = current_database() and wait_event_type = 'Lock'");
  }

  private static long preparedIn(PGSimpleDataSource database) throws SQLException {
    return Sql.number(
        database, "select count(*) from pg_prepared_xacts where database = current_database()");
  }
}
