package io.quorate.testkit.barrier;

import static io.quorate.testsupport.Await.await;
import static java.util.function.Function.identity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.testkit.log.PostgresServer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Calls that are interrupted, as by a step's timeout, while they wait for a lock in PostgreSQL. */
@Timeout(120)
final class InterruptedBarrierTest {
  private final String name = PostgresServer.uniqueName("interrupted");
  private final Barrier barrier = Barrier.postgres(name + "_barrier");
  private final String update = "update " + name + " set free = free - 1";
  private final SqlChanges work = SqlChanges.change(update);
  private final BranchRef ref =
      new BranchRef(new TxId("order"), "stock", Phase.TRY, 1, new Epoch("a", 1), Instant.now());
  private final HikariDataSource pool = new HikariDataSource();
  private final JdbcTemplate sql = new JdbcTemplate(pool);

  @BeforeEach
  void createTables() throws SQLException {
    pool.setDataSource(PostgresServer.dataSource(name));
    pool.setMaximumPoolSize(3);
    sql.execute("create table " + name + " as select 5 as free");
    try (Connection connection = pool.getConnection()) {
      barrier.createTable(connection);
    }
  }

  @AfterEach
  void closePool() {
    pool.close();
  }

  @Test
  void execute_frees_its_session() throws Exception {
    assertSessionIsFreed(
        () -> assertThat(barrier.execute(pool, ref, work)).isInstanceOf(Verdict.Unknown.class));
  }

  @Test
  void execute_frees_its_session_behind_a_wrapped_pool() throws Exception {
    DataSource lazy = new LazyConnectionDataSourceProxy(pool);
    assertSessionIsFreed(
        () -> assertThat(barrier.execute(lazy, ref, work::on)).isInstanceOf(Verdict.Unknown.class));
  }

  @Test
  void decide_frees_its_session() throws Exception {
    assertSessionIsFreed(() -> {
      try (Connection connection = pool.getConnection()) {
        connection.setAutoCommit(false);
        return assertThatThrownBy(
                () -> barrier.decide(connection, ref, identity(), identity(), work))
            .isInstanceOf(SQLException.class);
      }
    });
  }

  @Test
  void a_connection_that_cannot_be_unwrapped_still_works() throws Exception {
    try (Connection connection = pool.getConnection()) {
      InvocationHandler handler =
          (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Wrapper.class) {
              throw new UnsupportedOperationException();
            }
            return method.invoke(connection, arguments);
          };
      Class<?>[] types = {Connection.class};
      var opaque = (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), types, handler);

      assertThat(barrier.execute(new SingleConnectionDataSource(opaque, true), ref, work))
          .isInstanceOf(Verdict.Ok.class);
    }
  }

  private void assertSessionIsFreed(Callable<?> call) throws Exception {
    try (Connection holder = pool.getConnection();
        Statement statement = holder.createStatement()) {
      holder.setAutoCommit(false);
      statement.execute(update);
      FutureTask<Boolean> keepsInterrupt =
          new FutureTask<>(() -> {
            call.call();
            return Thread.currentThread().isInterrupted();
          });
      Thread thread = Thread.startVirtualThread(keepsInterrupt);
      String sessions = "select pid from pg_stat_activity where ";
      String blocked = sessions + "application_name = ? and wait_event_type = 'Lock'";
      await().until(() -> !sql.queryForList(blocked, name).isEmpty());
      Integer pid = sql.queryForObject(blocked, Integer.class, name);

      thread.interrupt();

      assertThat(keepsInterrupt.get()).isTrue();
      await().until(() -> sql.queryForList(sessions + "pid = ?", pid).isEmpty());
      holder.rollback();
    }
    assertThat(barrier.execute(pool, ref, work)).isInstanceOf(Verdict.Ok.class);
    assertThat(sql.queryForObject("select free from " + name, Integer.class)).isEqualTo(4);
  }
}
