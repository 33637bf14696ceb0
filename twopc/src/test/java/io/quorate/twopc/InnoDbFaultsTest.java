package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.SqlChanges;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.harness.MySql;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cases in which MySQL, MariaDB or their drivers deviate from the usual XA behaviour. */
@Tag("extended")
@ParameterizedClass
@EnumSource(MySql.Product.class)
@Timeout(300)
final class InnoDbFaultsTest {
  private static final String PAY = "update account set cents = cents + 10 where id = 1";
  private final MySql server;
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicReference<@Nullable Callable<?>> beforeCommit = new AtomicReference<>();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final String urlA;
  private final String urlB;
  @TempDir Path directory;
  private Participant a;
  private Participant b;

  InnoDbFaultsTest(MySql.Product product) throws SQLException {
    server = MySql.shared(product);
    urlA = server.newDatabase();
    urlB = server.newDatabase();
    a = participant("a", urlA);
    b = participant("b", urlB);
    for (String url : List.of(urlA, urlB)) {
      Sql.execute(
          MySql.dataSource(url),
          "create table account (id int primary key, cents int)",
          "insert into account values (1, 100), (2, 100)");
    }
  }

  @AfterEach
  void close() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  private TwoPhaseCoordinator open(String optionsOfB) throws Exception {
    a = participant("a", urlA);
    b = participant("b", urlB + optionsOfB);
    var log = FileTransactionLog.open(directory.resolve("log" + opened.size()));
    opened.push(log);
    var coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, nanos::get, a, b);
    opened.push(coordinator);
    return coordinator;
  }

  private Participant participant(String name, String url) {
    Object source = MySql.dataSource(url);
    return Participant.xa(
        name, (XADataSource) (name.equals("b") ? tap(XADataSource.class, source) : source));
  }

  /** Runs {@link #beforeCommit} once, before the driver commits. */
  private Object tap(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        getClass().getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          Callable<?> event =
              method.getName().equals("commit") ? beforeCommit.getAndSet(null) : null;
          if (event != null) {
            event.call();
          }
          try {
            Object result = method.invoke(target, arguments);
            return method.getName().startsWith("getXA")
                ? tap(method.getReturnType(), result)
                : result;
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        });
  }

  private TwoPhaseTransaction payBoth(TwoPhaseCoordinator coordinator) throws SQLException {
    TwoPhaseTransaction tx = coordinator.begin();
    Sql.execute(tx.connection(a), PAY);
    Sql.execute(tx.connection(b), PAY);
    return tx;
  }

  private static long cents(String url) throws SQLException {
    return Sql.number(MySql.dataSource(url), "select cents from account where id = 1");
  }

  private static boolean isLocked(String url) throws SQLException {
    return Sql.number(
            MySql.dataSource(url),
            "select count(cents) from account where id = 1 for update skip locked")
        == 0;
  }

  @Test
  void an_installation_with_the_same_name_leaves_our_branches_alone() throws Exception {
    TwoPhaseCoordinator neighbour = open("");
    List<InDoubt.Prepared> seen = new ArrayList<>();
    beforeCommit.set(() -> {
      neighbour.runMaintenance();
      return seen.addAll(neighbour.inDoubt().branches());
    });

    assertThat(payBoth(open("")).commit()).isInstanceOf(Outcome.Done.class);
    assertThat(seen).extracting(InDoubt.Prepared::fate).containsOnly(InDoubt.Fate.FOREIGN);
    assertThat(cents(urlB)).isEqualTo(110);
  }

  @Test
  void a_branch_that_vanishes_before_the_first_commit_is_a_hazard() throws Exception {
    TwoPhaseTransaction tx = payBoth(open(""));
    Connection session = requireNonNull(tx.all()[1].branch().enlistedConnection()).connection();
    beforeCommit.set(() -> {
      Sql.execute(session, "xa rollback '%s', 'b', %s".formatted(tx.id(), BranchId.XA_FORMAT));
      return true;
    });

    assertThat(tx.commit()).isInstanceOf(Outcome.Hazard.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_tool_rolls_back_orphaned_branches_with_or_without_a_log_digest(boolean hasIdentity)
      throws Exception {
    String id = hasIdentity ? open("").run(tx -> "").id().value() : "bank.0.1";
    close();
    String log = directory.resolve("log0").toString();
    FileTransactionLog.open(Path.of(log)).close();
    String xid = "'%s', 'b', %s".formatted(id, BranchId.XA_FORMAT);
    Sql.execute(
        MySql.dataSource(urlB), "xa start " + xid, PAY, "xa end " + xid, "xa prepare " + xid);
    var printed = new ByteArrayOutputStream();

    assertThat(
            InDoubtTool.run(
                new String[] {"finish", log, "bank", "b=" + urlB},
                new PrintStream(printed, true, UTF_8),
                System.err))
        .isZero();
    assertThat(printed.toString(UTF_8)).contains(id, "rolls back");
    assertThat(cents(urlB)).isEqualTo(100);
  }

  @Test
  void the_isolation_level_applies_to_this_transaction_only() throws Exception {
    TwoPhaseCoordinator coordinator = open("");
    for (boolean isSerializable : List.of(true, false)) {
      try (TwoPhaseTransaction tx = coordinator.begin()) {
        if (isSerializable) {
          tx.connection(a).setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        }
        Sql.execute(tx.connection(a), "select * from account");
        assertThat(isLocked(urlA)).isEqualTo(isSerializable);
      }
    }
  }

  @Test
  void a_read_only_branch_cannot_write() throws Exception {
    try (TwoPhaseTransaction tx = open("").begin()) {
      tx.connection(a).setReadOnly(true);
      assertThatThrownBy(() -> Sql.execute(tx.connection(a), PAY)).isInstanceOf(SQLException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from account for update",
        "select * from account lock in share mode",
        "update account set cents = cents"
      })
  void a_branch_without_changes_keeps_its_locks_until_the_others_commit(String lock)
      throws Exception {
    TwoPhaseTransaction tx = open("").begin();
    Sql.execute(tx.connection(a), lock);
    Sql.execute(tx.connection(b), PAY);
    var wasLocked = new AtomicBoolean();
    beforeCommit.set(() -> wasLocked.getAndSet(isLocked(urlA)));

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(wasLocked).isTrue();
    assertThat(isLocked(urlA)).isFalse();
  }

  @Test
  void a_prepared_branch_whose_changes_were_undone_is_no_hazard() throws Exception {
    TwoPhaseTransaction tx = open("").begin();
    var before = tx.connection(a).setSavepoint();
    Sql.execute(tx.connection(a), PAY);
    tx.connection(a).rollback(before);
    Sql.execute(tx.connection(b), PAY);
    XAConnection reader = ((XADataSource) MySql.dataSource(urlA)).getXAConnection();
    opened.push(reader::close);
    tx.enlist(reader.getXAResource());

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void nothing_runs_after_a_lost_connection_even_if_the_driver_reconnects() throws Exception {
    TwoPhaseTransaction tx = payBoth(open("&autoReconnect=true"));
    server.execute("kill " + Sql.number(tx.connection(b), "select connection_id()"));
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> Sql.execute(tx.connection(b), PAY)).isInstanceOf(SQLException.class);
    }

    assertThat(tx.commit()).isInstanceOf(Outcome.Undone.class);
    assertThat(List.of(cents(urlA), cents(urlB))).containsOnly(100L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&pinGlobalTxToPhysicalConnection=true"})
  void a_prepared_branch_commits_on_a_new_connection_if_its_own_is_lost(String options)
      throws Exception {
    TwoPhaseTransaction tx = payBoth(open(options));
    long session = Sql.number(tx.connection(b), "select connection_id()");
    beforeCommit.set(() -> {
      server.execute("kill " + session);
      await().until(() -> !server.execute("show processlist").contains("" + session));
      return true;
    });

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(cents(urlB)).isEqualTo(110);
  }

  @Test
  void a_demoted_server_loses_its_connections_and_is_not_trusted() throws Exception {
    TwoPhaseCoordinator coordinator = open("");
    TwoPhaseCoordinator.Work<Long, SQLException> session =
        tx -> Sql.number(tx.connection(a), "select connection_id()");
    Object before = ((Outcome.Done<Long>) coordinator.run(session)).value();
    server.execute("set global read_only = on");
    opened.push(() -> server.execute("set global read_only = off"));
    try (TwoPhaseTransaction tx = coordinator.begin()) {
      assertThatThrownBy(() -> Sql.execute(tx.connection(a), PAY))
          .hasMessageContaining("read-only");
    }

    assertThat(((Outcome.Done<Long>) coordinator.run(session)).value()).isNotEqualTo(before);
    assertThat(coordinator.inDoubt().silent()).containsOnlyKeys("a", "b");
  }

  @Test
  void a_connection_is_replaced_after_its_lifetime() throws Exception {
    XaPool pool = new XaPool((XADataSource) MySql.dataSource(urlA), nanos::get);
    XaPool.Entry first = pool.borrow();
    pool.giveBack(first);
    nanos.addAndGet(XaPool.LIFETIME.toNanos());
    XaPool.Entry second = pool.borrow();
    second.discard();

    assertThat(second).isNotSameAs(first);
  }

  @Test
  void the_barrier_runs_inside_a_branch() throws Exception {
    TwoPhaseCoordinator coordinator = open("");
    try (Connection connection = a.connection()) {
      Barrier.mysql().createTable(connection);
    }
    for (String order : List.of("paid", "paid", "refused")) {
      var ref =
          new BranchRef(new TxId(order), "pay", Phase.TRY, 1, new Epoch("shop", 1), Instant.EPOCH);
      SqlChanges work = SqlChanges.change(PAY).then(PAY + " and ? = 'paid'", order).orRefuse("no");
      assertThat(
              coordinator.run(tx ->
                  Barrier.mysql()
                      .<byte[]>run(tx.connection(a), ref, bytes -> bytes, bytes -> bytes, work)))
          .isInstanceOf(Outcome.Done.class);
    }
    assertThat(cents(urlA)).isEqualTo(120);
  }

  private void lockSecondRow() throws SQLException {
    Connection other = MySql.dataSource(urlB).getConnection();
    opened.push(other);
    other.setAutoCommit(false);
    Sql.execute(other, "delete from account where id = 2");
  }

  @Test
  void the_timeout_cancels_a_waiting_statement() throws Exception {
    TwoPhaseCoordinator coordinator = open("&sessionVariables=innodb_lock_wait_timeout=3600");
    lockSecondRow();
    TwoPhaseTransaction tx = payBoth(coordinator);
    var waiting =
        new FutureTask<>(
            () -> Sql.number(tx.connection(b), "select sum(cents) from account for update"));
    Thread.ofPlatform().start(waiting);
    await()
        .until(() ->
            !server
                .execute(
                    "select id from information_schema.processlist where info like 'select"
                        + " sum%'")
                .isEmpty());
    nanos.addAndGet(Duration.ofDays(1).toNanos());
    coordinator.runMaintenance();

    assertThatThrownBy(waiting::get).hasCauseInstanceOf(SQLException.class);
    await().until(() -> !isLocked(urlB));
  }

  @Test
  void a_lock_timeout_undoes_only_its_statement() throws Exception {
    TwoPhaseTransaction tx = payBoth(open("&sessionVariables=innodb_lock_wait_timeout=1"));
    lockSecondRow();
    assertThatThrownBy(() -> Sql.execute(tx.connection(b), "delete from account"))
        .hasMessageContaining("Lock wait timeout");

    assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
    assertThat(cents(urlB)).isEqualTo(110);
  }
}
