package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.harness.Postgres;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

/** When recovery opens a spare connection beside a pool of one connection, and when it does not. */
@Timeout(300)
@Tag("repeat")
final class RecoveryConnectionsTest {
  private static final String SESSION = "select pg_backend_pid()";

  @RegisterExtension final AutoCloser opened = new AutoCloser();
  private final Driver driver = new Driver();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile Runnable onNewThread = () -> {};
  private HikariDataSource pool;
  private RecoveryConnections recovery;
  private Connection held;
  private long pooledSession;

  /** Counts the attempts to connect to the shared server, and can refuse them. */
  private static final class Driver extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    final AtomicInteger attempts = new AtomicInteger();
    volatile boolean refuses;

    Driver() {
      setURL(Postgres.shared().url(Postgres.USER));
    }

    @Override
    public Connection getConnection() throws SQLException {
      attempts.incrementAndGet();
      if (refuses) {
        throw new SQLException("too many connections", "53300");
      }
      return super.getConnection();
    }
  }

  @Test
  void an_ordinary_overload_opens_no_further_connection() throws Exception {
    fill(new HikariDataSource());

    assertWaitsForThePool();

    assertThat(driver.attempts).hasValue(1);
  }

  @Test
  void after_a_failed_borrow_a_spare_connection_is_used_and_its_copy_is_closed() throws Exception {
    fill(new HikariDataSource());
    int loginTimeout = driver.getLoginTimeout();
    failABorrow();

    long spareSession = runOnASpare(connection -> Sql.number(connection, SESSION));

    assertThat(spareSession).isNotEqualTo(pooledSession);
    assertThat(driver.getLoginTimeout()).isEqualTo(loginTimeout);
    String sessions = "select count(*) from pg_stat_activity where pid = " + spareSession;
    await().until(() -> Sql.number(held, sessions) == 0);
    awaitClosedCopy();
  }

  @Test
  void a_successful_borrow_ends_the_use_of_spare_connections() throws Exception {
    fill(new HikariDataSource());
    failABorrow();
    held.close();

    assertThat(session()).isEqualTo(pooledSession);
    held = pool.getConnection();
    assertWaitsForThePool();

    assertThat(driver.attempts).hasValue(1);
  }

  @Test
  void a_subclass_of_the_pool_is_not_copied() throws Exception {
    fill(new HikariDataSource() {});
    failABorrow();

    assertWaitsForThePool();

    assertThat(driver.attempts).hasValue(1);
  }

  @Test
  void recovery_waits_for_the_pool_if_the_spare_connection_is_refused() throws Exception {
    fill(new HikariDataSource());
    failABorrow();
    driver.refuses = true;

    assertWaitsForThePool();

    awaitClosedCopy();
  }

  @Test
  void an_interrupt_is_kept_and_the_next_attempt_goes_to_the_pool() throws Exception {
    fill(new HikariDataSource());
    failABorrow();
    driver.refuses = true;
    // The caller starts the copy's first thread just before it waits for the spare connection.
    Thread caller = Thread.currentThread();
    onNewThread =
        () -> {
          if (Thread.currentThread() == caller) {
            caller.interrupt();
          }
        };

    assertThat(failsAndStaysInterrupted()).isTrue();

    onNewThread = () -> {};
    awaitClosedCopy();
    driver.refuses = false;
    assertWaitsForThePool();
  }

  @Test
  void a_second_call_waits_for_the_spare_connection_and_then_prefers_the_pool() throws Exception {
    fill(new HikariDataSource());
    failABorrow();
    CompletableFuture<Void> isInUse = new CompletableFuture<>();
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    Future<?> first =
        start(() ->
            runOnASpare(connection -> {
              isInUse.complete(null);
              return mayEnd.join();
            }));
    isInUse.get();
    FutureTask<Long> second = new FutureTask<>(this::session);
    Thread caller = Thread.startVirtualThread(second);
    await().until(() -> caller.getState() == Thread.State.WAITING);

    held.close();
    mayEnd.complete(true);

    first.get();
    assertThat(second.get()).isEqualTo(pooledSession);
  }

  @Test
  void recovery_continues_after_a_failed_borrow_without_hikari_on_the_class_path()
      throws Exception {
    try (URLClassLoader loader = withoutHikari()) {
      assertThatThrownBy(() -> loader.loadClass(HikariDataSource.class.getName()))
          .isInstanceOf(ClassNotFoundException.class);
      Class<?> type = loader.loadClass(PostgresStore.class.getName());
      var constructor = type.getDeclaredConstructor(DataSource.class);
      var scan = type.getMethod("prepared");
      constructor.setAccessible(true);
      scan.setAccessible(true);
      Object store = constructor.newInstance(driver);
      driver.refuses = true;
      assertThatThrownBy(() -> scan.invoke(store)).hasCauseInstanceOf(SQLException.class);

      driver.refuses = false;

      assertThat(scan.invoke(store)).isInstanceOf(List.class);
    }
  }

  /** Starts the pool, and holds its only connection. */
  private void fill(HikariDataSource unstarted) throws SQLException {
    pool = opened.add(unstarted);
    pool.setDataSource(driver);
    pool.setMaximumPoolSize(1);
    pool.setThreadFactory(task -> {
      onNewThread.run();
      Thread thread = Thread.ofPlatform().daemon().unstarted(task);
      threads.add(thread);
      return thread;
    });
    recovery = new RecoveryConnections(pool);
    held = pool.getConnection();
    pooledSession = Sql.number(held, SESSION);
  }

  /** Interrupts a borrow, as a call timeout does. */
  private void failABorrow() {
    Thread.currentThread().interrupt();
    assertThat(failsAndStaysInterrupted()).isTrue();
    threads.clear();
  }

  private boolean failsAndStaysInterrupted() {
    assertThatThrownBy(this::session).isInstanceOf(SQLException.class);
    return Thread.interrupted();
  }

  private long session() throws SQLException {
    return recovery.run(connection -> Sql.number(connection, SESSION));
  }

  /** Repeats the call as the coordinator does, because a slow machine may not connect in time. */
  private <T> T runOnASpare(RecoveryConnections.Work<T> work) {
    return await()
        .ignoreException(SQLTransientConnectionException.class)
        .until(() -> recovery.run(work), result -> true);
  }

  private void assertWaitsForThePool() throws Exception {
    Future<Long> session = start(this::session);
    await()
        .until(() ->
            session.isDone() || pool.getHikariPoolMXBean().getThreadsAwaitingConnection() > 0);
    held.close();
    assertThat(session.get()).isEqualTo(pooledSession);
  }

  /** Waits until the threads that were started since the failed borrow have ended. */
  private void awaitClosedCopy() {
    assertThat(threads).isNotEmpty();
    await().until(() -> threads.stream().noneMatch(Thread::isAlive));
  }

  private static <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.startVirtualThread(task);
    return task;
  }

  private static URLClassLoader withoutHikari() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!new File(entry).getName().startsWith("HikariCP")) {
        path.add(Path.of(entry).toUri().toURL());
      }
    }
    return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
