package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.MySql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import javax.sql.XADataSource;

/** The workload and invariants of the crash tests: random transfers between two databases. */
final class Transfers {
  static final int ACCOUNTS = 16;
  static final TwoPhaseConfig CONFIG =
      TwoPhaseConfig.named("bank")
          .withSweepEvery(Duration.ofSeconds(1))
          .withRuntime(
              RuntimeConfig.defaults().withOwner("bank").withPollInterval(Duration.ofMillis(10)));

  private final TwoPhaseCoordinator coordinator;
  private final Participant a;
  private final Participant b;

  Transfers(TwoPhaseCoordinator coordinator, Participant a, Participant b) {
    this.coordinator = coordinator;
    this.a = a;
    this.b = b;
  }

  /** Connects to PostgreSQL through a pool, or to MySQL through the driver's XA data source. */
  static DataSource connect(String url) {
    return url.startsWith("jdbc:mysql:") ? MySql.dataSource(url) : Pools.of(url);
  }

  static Participant participant(String name, DataSource bank) {
    return bank instanceof XADataSource xa
        ? Participant.xa(name, xa)
        : Participant.postgres(name, bank);
  }

  static void prepare(DataSource bank) throws SQLException {
    Sql.execute(
        bank,
        "create table account (id int primary key, cents bigint)",
        IntStream.rangeClosed(1, ACCOUNTS)
            .mapToObj(id -> "(" + id + ", 1000)")
            .collect(Collectors.joining(", ", "insert into account values ", "")),
        "create table moved (tx varchar(64) primary key)");
  }

  /** Runs one random transfer, and records its transaction ID in both databases. */
  Outcome<TxId> move() throws SQLException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    int from = random.nextInt(ACCOUNTS) + 1;
    int to = random.nextInt(ACCOUNTS) + 1;
    int cents = random.nextInt(-50, 51);
    return coordinator.run(tx -> {
      change(tx, a, from, -cents);
      change(tx, b, to, cents);
      return tx.id();
    });
  }

  private static void change(TwoPhaseTransaction tx, Participant at, int account, int cents)
      throws SQLException {
    var connection = tx.connection(at);
    Sql.execute(
        connection, "update account set cents = cents + (" + cents + ") where id = " + account);
    Sql.execute(connection, "insert into moved values ('" + tx.id() + "')");
  }

  /** Runs recovery until no transaction is unfinished and no branch of this log is prepared. */
  static void settle(TwoPhaseCoordinator coordinator, AtomicLong nanos) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(5))
        .until(() -> {
          nanos.addAndGet(CONFIG.sweepEvery().toNanos());
          coordinator.runMaintenance();
          InDoubt left = coordinator.inDoubt();
          return coordinator.operator().unfinished(1).isEmpty()
              && left.silent().isEmpty()
              && left.branches().stream().allMatch(each -> each.fate() == InDoubt.Fate.FOREIGN);
        });
  }

  /**
   * Checks that both databases recorded the same transfers, that the total balance is unchanged,
   * and that the outcomes reported to callers match the data.
   */
  static void check(DataSource a, DataSource b, Queue<String> done, Queue<String> undone)
      throws SQLException {
    Set<String> moved = new TreeSet<>(Sql.texts(a, "select tx from moved"));
    assertThat(new TreeSet<>(Sql.texts(b, "select tx from moved"))).isEqualTo(moved);
    String sum = "select sum(cents) from account";
    assertThat(Sql.number(a, sum) + Sql.number(b, sum)).isEqualTo(2L * ACCOUNTS * 1000);
    assertThat(moved).as("reported as done").containsAll(done);
    assertThat(Collections.disjoint(moved, undone)).as("reported as undone").isTrue();
    for (DataSource bank : List.of(a, b)) {
      String prepared =
          bank instanceof XADataSource
              ? "xa recover"
              : "select gid from pg_prepared_xacts where database = current_database()";
      assertThat(Sql.texts(bank, prepared)).as("prepared branches").isEmpty();
    }
  }
}
