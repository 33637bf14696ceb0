package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Tests the savepoints, rollbacks and evictions on the connection of a branch method. */
@Timeout(300)
class BranchConnectionTest {
  /** Records the calls of the test's thread, and can reject them as Group Replication does. */
  static class Database extends DriverManagerDataSource {
    private static final Set<String> SENDING =
        Set.of("createStatement", "prepareStatement", "setSavepoint", "rollback", "commit");

    private final Thread test = Thread.currentThread();
    final List<String> calls = new ArrayList<>();

    /** The number of statements until a switchover begins. */
    int accepted = Integer.MAX_VALUE;

    boolean isFull;
    boolean losesCommit;

    @Override
    public Connection getConnection() throws SQLException {
      if (!Thread.currentThread().equals(test)) {
        return super.getConnection();
      }
      if (isFull) {
        throw new SQLTransientConnectionException("no connection is available");
      }
      Connection real = super.getConnection();
      return (Connection)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {Connection.class},
              (proxy, method, arguments) -> {
                calls.add(method.getName());
                if (SENDING.contains(method.getName()) && accepted-- <= 0) {
                  throw new SQLException("all queries have been blocked", "HY000", 4094);
                }
                if (losesCommit && method.getName().equals("commit")) {
                  real.commit();
                  throw new SQLException("connection reset", "08006");
                }
                try {
                  return method.invoke(real, arguments);
                } catch (InvocationTargetException thrown) {
                  throw thrown.getCause();
                }
              });
    }
  }

  static class Stock {
    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @Branch(Phase.TRY)
    public void hold(BranchRef ref, int items) {
      jdbc.update("insert into hold values (?)", items);
      if (items > 10) {
        throw new Refusal("sold out");
      }
      jdbc.update("insert into hold values (?)", items);
    }

    @Branch(Phase.TRY)
    public void buy(BranchRef ref, int items) {
      jdbc.update("insert into hold values (?)", items);
      if (items > 10) {
        throw new IllegalArgumentException("sold out");
      }
    }

    @Branch(Phase.CANCEL)
    public void release(BranchRef ref) {
      jdbc.update("delete from hold");
    }
  }

  @Import(Stock.class)
  static class Shop {
    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      Database database = new Database();
      database.setUrl(url);
      return database;
    }
  }

  private final Applications applications = new Applications();
  private final ApplicationContext shop = applications.start(Shop.class);
  private final Stock stock = shop.getBean(Stock.class);
  private final Database database = shop.getBean(Database.class);
  private final JdbcTemplate jdbc = shop.getBean(JdbcTemplate.class);

  BranchConnectionTest() {
    jdbc.execute("create table hold (items int)");
    database.calls.clear();
  }

  @AfterEach
  void stop() {
    applications.close();
  }

  private static BranchRef ref(Phase phase) {
    return new BranchRef(new TxId("a"), "hold", phase, 1, new Epoch("shop", 1), Instant.EPOCH);
  }

  private int count(String table) {
    return jdbc.queryForObject("select count(*) from " + table, Integer.class);
  }

  @Test
  void a_try_and_a_cancel_set_no_savepoint() {
    stock.hold(ref(Phase.TRY), 1);
    stock.release(ref(Phase.CANCEL));

    assertThat(database.calls).contains("commit").doesNotContain("setSavepoint");
  }

  @Test
  void a_refusal_is_stored_without_the_changes_before_it() {
    assertThatThrownBy(() -> stock.hold(ref(Phase.TRY), 11)).hasMessage("sold out");

    assertThatThrownBy(() -> stock.hold(ref(Phase.TRY), 1)).hasMessage("sold out");
    assertThat(count("hold")).isZero();
  }

  @Test
  void a_full_pool_leaves_no_doubt_about_a_pivot() {
    database.isFull = true;

    assertThat(buy(11, IllegalArgumentException.class)).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_lost_commit_refuses_no_pivot() {
    database.losesCommit = true;

    assertThat(buy(1, RuntimeException.class)).isInstanceOf(Outcome.Done.class);
    assertThat(count("hold")).isOne();
  }

  /** Runs a pivot with the default check, whose database recovers after the first attempt. */
  private Outcome<?> buy(int items, Class<? extends Exception> refusal) {
    var buy = Step.on(String.class).pivot("buy", (call, _) -> stock.buy(call.branch(), items));
    var saga = SagaDefinition.named("order", 1, String.class).then(buy.failOn(refusal)).build();
    try (var sagas = TestSagas.open(saga)) {
      assertThat(sagas.run(saga, new TxId("a"), "lamp")).isInstanceOf(Outcome.Pending.class);
      database.isFull = false;
      database.losesCommit = false;
      sagas.advance(Duration.ofMinutes(1));
      return sagas.outcome(new TxId("a"));
    }
  }

  @Test
  void a_connection_that_rejects_its_rollback_is_evicted_and_commits_nothing() {
    // The barrier's row, two inserts and the stored result.
    for (int accepted = 0; accepted < 4; accepted++) {
      database.calls.clear();
      database.accepted = accepted;

      Throwable failure = catchThrowable(() -> stock.hold(ref(Phase.TRY), 1));

      database.accepted = Integer.MAX_VALUE;
      assertThat(failure).as("after %d statements", accepted).isNotNull();
      assertThat(database.calls).containsSubsequence("rollback", "abort");
      assertThat(count("hold") + count("tx_barrier")).isZero();
    }

    stock.hold(ref(Phase.TRY), 1);
    assertThat(count("hold")).isEqualTo(2);
  }
}
