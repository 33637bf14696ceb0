package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.file.FileLogConfig;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.core.wal.FileSystemDisk;
import io.quorate.core.wal.WalRuntime;
import io.quorate.core.wal.WriteAheadLog;
import io.quorate.harness.Postgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Coordinators on a real log whose clock a test can move, and steps that record their calls. */
@Timeout(120)
abstract class LongRunning extends Running {

  /**
   * The kind of log and deployment. With two instances, signals and replies are sent through the
   * second one.
   */
  enum Setup {
    FILE,
    H2,
    STANDBY,
    REPLICAS
  }

  static final Duration FORTNIGHT = Duration.ofDays(14);

  private static final AtomicInteger SHARDS = new AtomicInteger();
  private static @Nullable HikariDataSource pool;

  final List<String> calls = new CopyOnWriteArrayList<>();
  final List<TxEvent> events = new CopyOnWriteArrayList<>();
  final AtomicInteger historyReads = new AtomicInteger();
  final AtomicLong[] offsetNanos = {new AtomicLong(), new AtomicLong()};
  final Step<String, Void> hold =
      steps.compensatable(
          "hold", (c, order) -> calls.add("hold"), (c, order) -> calls.add("release"));
  final Step<String, Void> pay = steps.pivot("pay", (c, order) -> calls.add("pay"));
  final Step<String, String> approval = steps.await("approval", String.class, FORTNIGHT);

  private final String shard = "long-" + SHARDS.incrementAndGet();
  private final List<TransactionLog> logs = new ArrayList<>();
  private final List<SagaCoordinator> instances = new ArrayList<>();
  private Setup setup = Setup.FILE;
  @TempDir Path directory;

  /** Returns the URL of a new database on the server for standbys and replicas. */
  String newDatabase() throws SQLException {
    return Postgres.shared().url(requireNonNull(Postgres.shared().newDatabase().getDatabaseName()));
  }

  DataSource server() throws SQLException {
    if (pool == null) {
      pool = Replicas.prepare(newDatabase());
    }
    return pool;
  }

  @AfterAll
  static synchronized void closePool() {
    if (pool != null) {
      pool.close();
      pool = null;
    }
  }

  /** Opens the coordinators and starts the saga {@link #ID}. */
  void start(Setup chosen, SagaDefinition<String> saga) throws Exception {
    deploy(chosen, saga);
    owner().start(saga, ID, "lamp");
  }

  void deploy(Setup chosen, SagaDefinition<?> saga) throws Exception {
    setup = chosen;
    restart(saga);
  }

  /** Stops all instances, and starts them again with these definitions. */
  void restart(SagaDefinition<?>... sagas) throws Exception {
    stop();
    logs.forEach(TransactionLog::close);
    logs.clear();
    instances.clear();
    RuntimeConfig config = Replicas.CONFIG.withObserver(events::add);
    switch (setup) {
      case FILE -> instances.add(opened(SagaCoordinator.open(fileLog(), config, sagas)));
      case H2 -> instances.add(opened(SagaCoordinator.open(jdbcLog(), config, sagas)));
      case STANDBY -> {
        // The standby measures this lease on the clock that tests advance. If it expired, the
        // standby would take over at an arbitrary moment, and repeat the calls in flight.
        RuntimeConfig holder = config.withLease(RuntimeConfig.DURATION_MAX);
        instances.add(opened(SagaCoordinator.open(jdbcLog(), holder, sagas)));
        instances.add(opened(SagaCoordinator.join(jdbcLog(), config.withOwner("standby"), sagas)));
      }
      case REPLICAS -> {
        instances.add(opened(SagaCoordinator.share(jdbcLog(), config, sagas)));
        instances.add(opened(SagaCoordinator.share(jdbcLog(), config, sagas)));
      }
    }
  }

  void stop() {
    instances.reversed().forEach(SagaCoordinator::close);
  }

  private Ticker nextTicker() {
    AtomicLong offset = offsetNanos[logs.size()];
    return () -> Ticker.system().nanos() + offset.get();
  }

  private TransactionLog fileLog() {
    FileLogConfig config = FileLogConfig.defaults().withRetention(Duration.ofDays(365));
    WriteAheadLog wal =
        WriteAheadLog.open(new FileSystemDisk(directory), config.wal(), WalRuntime.threads());
    TransactionLog log =
        opened(
            FileTransactionLog.open(
                wal,
                "test",
                config,
                nextTicker(),
                InstantSource.system(),
                Thread::startVirtualThread));
    logs.add(log);
    return (TransactionLog)
        java.lang.reflect.Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {TransactionLog.class},
            (self, method, arguments) -> {
              // The inventory at start-up reads a file log's records, but loads no saga.
              boolean isInventory = Thread.currentThread().getName().equals("quorate-inventory");
              historyReads.addAndGet(method.getName().equals("read") && !isInventory ? 1 : 0);
              return DatabaseLink.invoke(log, method, arguments);
            });
  }

  private JdbcTransactionLog jdbcLog() throws SQLException {
    DatabaseLink link = new DatabaseLink(source());
    link.hook =
        (sql, isResponse) ->
            historyReads.addAndGet(isResponse && sql.startsWith("select seq, kind") ? 1 : 0);
    var log =
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(link.source)
                .shard(shard)
                .createTables(setup == Setup.H2)
                .purgeEvery(Duration.ZERO)
                .ticker(nextTicker())
                .build());
    logs.add(opened(log));
    return log;
  }

  DataSource source() throws SQLException {
    return setup == Setup.H2 ? database : server();
  }

  SagaCoordinator owner() {
    return instances.getFirst();
  }

  SagaCoordinator sender() {
    return instances.getLast();
  }

  TransactionLog ownersLog() {
    return logs.getFirst();
  }

  /**
   * Advances every instance's clock. One extra minute compensates for a JDBC log's gradual
   * correction of its clock towards the database time.
   */
  void advance(Duration duration) {
    for (AtomicLong offset : offsetNanos) {
      offset.addAndGet(duration.plusMinutes(1).toNanos());
    }
  }

  /** Waits until the saga has a due time more than a minute ahead, and returns that. */
  Instant awaitWaiting(TxId id) {
    await()
        .until(() ->
            ownersLog()
                .head(id)
                .map(TxHead::due)
                .filter(due -> due.isAfter(ownersLog().now().plusSeconds(60)))
                .isPresent());
    return requireNonNull(ownersLog().head(id).orElseThrow().due());
  }

  /** Waits until the saga has ended or is parked. */
  Outcome<SagaResults> awaitOutcome(TxId id) {
    await().until(() -> ownersLog().head(id).orElseThrow().status() != TxHead.Status.OPEN);
    return sender().outcome(id).orElseThrow();
  }

  <R> Optional<R> awaitResult(Step<?, R> step) {
    Outcome<SagaResults> outcome = awaitOutcome(ID);
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done<SagaResults>) outcome).value().of(step);
  }

  void assertRefused(String value, String reason) {
    assertThatThrownBy(() -> sender().signal(ID, approval, value))
        .isInstanceOf(RequestRefusedException.class)
        .hasMessageContaining(reason);
  }
}
