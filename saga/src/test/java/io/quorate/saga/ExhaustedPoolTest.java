package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Callers that hold all connections of the log's pool while they wait for the coordinator. */
@Tag("integration")
@Timeout(120)
final class ExhaustedPoolTest {
  private static final TxId ID = new TxId("order/1");
  private static final SagaDefinition<String> SAGA =
      SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("charge", (context, order) -> {}))
          .build();

  private final List<AutoCloseable> opened = new ArrayList<>();

  private <T extends AutoCloseable> T closedLater(T resource) {
    opened.addFirst(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  /** Like a pooler in session mode, it makes clients beyond its limit wait. */
  @SuppressWarnings("serial")
  private static final class Server extends PGSimpleDataSource {
    final List<Connection> connections = new CopyOnWriteArrayList<>();
    final Semaphore sessions;

    Server(int limit) throws SQLException {
      sessions = new Semaphore(limit);
      setURL(Postgres.shared().newDatabase().getURL());
      setUser("postgres");
    }

    @Override
    public Connection getConnection() throws SQLException {
      sessions.acquireUninterruptibly();
      Connection connection = super.getConnection();
      connections.add(connection);
      return connection;
    }
  }

  private JdbcTransactionLog logOn(HikariDataSource pool, int size, Duration unavailableAfter) {
    closedLater(pool).setMaximumPoolSize(size);
    return closedLater(
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(pool)
                .createTables(true)
                .unavailableAfter(unavailableAfter)
                .build()));
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"POSTGRES", "MYSQL"})
  void every_caller_starts_its_saga_and_reads_its_outcome(String product) throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(
        product.equals("MYSQL")
            ? MySql.dataSource(MySql.shared(MySql.Product.MYSQL).newDatabase())
            : Postgres.shared().newDatabase());
    var sagas = closedLater(SagaCoordinator.share(logOn(pool, 4, Duration.ofMinutes(1)), SAGA));
    CountDownLatch exhausted = new CountDownLatch(4);
    List<Future<?>> outcomes = new ArrayList<>();
    try (var callers = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 12; i++) {
        TxId id = new TxId("order/" + i);
        outcomes.add(
            callers.submit(() -> {
              try (Connection held = pool.getConnection()) {
                held.setAutoCommit(false);
                exhausted.countDown();
                exhausted.await();
                sagas.run(SAGA, id, "lamp");
                return sagas.outcome(id).orElseThrow();
              }
            }));
      }
    }
    for (Future<?> outcome : outcomes) {
      assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"500", "30000"})
  void the_log_opens_at_most_two_connections_and_closes_them(int poolTimeoutMillis)
      throws Exception {
    Server server = new Server(100);
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(server);
    var log = logOn(pool, 1, Duration.ofMinutes(1));
    closedLater(pool.getConnection());
    pool.setConnectionTimeout(poolTimeoutMillis);

    List<Future<?>> reads = new ArrayList<>();
    try (var callers = Executors.newFixedThreadPool(8)) {
      for (int i = 0; i < 200; i++) {
        reads.add(callers.submit(() -> log.read(ID)));
      }
    }
    log.close();

    assertThat(reads).allMatch(read -> read.state() == Future.State.SUCCESS);
    assertThat(server.connections).hasSizeBetween(2, 3);
    for (Connection overflow : server.connections.subList(1, server.connections.size())) {
      await().until(overflow::isClosed);
    }
  }

  @Test
  void the_log_keeps_waiting_for_its_pool_while_the_server_admits_no_more_clients()
      throws Exception {
    Server server = new Server(1);
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(server);
    var log = logOn(pool, 1, Duration.ofMinutes(1));
    Connection held = pool.getConnection();

    var read = CompletableFuture.supplyAsync(() -> log.read(ID), Thread::startVirtualThread);
    await().until(server.sessions::hasQueuedThreads);
    held.close();

    assertThat(read.get()).isEmpty();
    log.close();
    server.sessions.release(2);
  }

  @Test
  void a_subclass_is_not_copied() throws Exception {
    Server server = new Server(100);
    HikariDataSource pool = new HikariDataSource() {};
    pool.setDataSource(server);
    var log = logOn(pool, 1, Duration.ofSeconds(4));
    closedLater(pool.getConnection());

    assertThatThrownBy(() -> log.read(ID)).hasMessageContaining("a second pool");
    assertThat(server.connections).hasSize(1);
  }
}
