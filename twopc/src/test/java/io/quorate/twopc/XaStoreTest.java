package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests XA participants with broken connections and outages. */
@Timeout(300)
@Tag("repeat")
class XaStoreTest {
  @TempDir Path directory;
  private final Database one = new Database();
  private final Database two = new Database();
  private Participant atOne;
  private Participant atTwo;
  private TransactionLog log;
  private TwoPhaseCoordinator coordinator;

  /** A fake database that implements only the calls that a transaction manager makes. */
  private static final class Database {
    final ScriptedXaResource resource = new ScriptedXaResource();
    final AtomicBoolean broken = new AtomicBoolean();
    final AtomicInteger open = new AtomicInteger();

    XADataSource source() {
      return proxy(
          XADataSource.class,
          (self, method, arguments) -> {
            requireAvailable();
            open.incrementAndGet();
            return connection();
          });
    }

    private XAConnection connection() {
      AtomicBoolean closed = new AtomicBoolean();
      return proxy(
          XAConnection.class,
          (self, method, arguments) ->
              switch (method.getName()) {
                case "getXAResource" -> requireAvailable();
                case "getConnection" -> handle();
                case "close" -> closed.getAndSet(true) ? null : ended();
                default -> null;
              });
    }

    private ScriptedXaResource requireAvailable() throws SQLException {
      if (resource.unavailable) {
        throw new SQLException("nobody answers", "08006");
      }
      return resource;
    }

    private @Nullable Object ended() {
      open.decrementAndGet();
      return null;
    }

    private Connection handle() {
      DatabaseMetaData about =
          proxy(DatabaseMetaData.class, (self, method, arguments) -> "a database");
      return proxy(
          Connection.class,
          (self, method, arguments) ->
              switch (method.getName()) {
                case "getAutoCommit" -> true;
                case "isClosed" -> false;
                case "isValid" -> !broken.get();
                case "getMetaData" -> about;
                default -> null;
              });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
      return type.cast(
          Proxy.newProxyInstance(
              XaStoreTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
  }

  @BeforeEach
  void open() throws Exception {
    open(Banks.CONFIG);
  }

  private void open(TwoPhaseConfig config) throws Exception {
    atOne = Participant.xa("one", one.source());
    atTwo = Participant.xa("two", two.source());
    log = FileTransactionLog.open(directory, Banks.LOG);
    coordinator = TwoPhaseCoordinator.open(log, config, () -> 0, atOne, atTwo);
  }

  @AfterEach
  void close() {
    coordinator.close();
    log.close();
  }

  private Outcome<String> run() throws SQLException {
    return coordinator.run(tx -> {
      Connection first = tx.connection(atOne);
      Connection second = tx.connection(atTwo);
      return first.equals(second) ? "one" : "two";
    });
  }

  @Test
  void a_branch_whose_connection_broke_is_committed_by_another() throws Exception {
    two.resource.fails("commit", XAException.XAER_RMFAIL);
    two.broken.set(true);
    assertThat(run()).isInstanceOf(Outcome.Done.class);
    assertThat(two.resource.prepared).isEmpty();
    assertThat(two.resource.calls).endsWith("commit", "recover", "commit");
    assertThat(two.open).as("connections, without the broken one").hasValue(1);
  }

  @Test
  void an_unavailable_database_receives_the_decision_from_the_next_coordinator() throws Exception {
    close();
    open(Banks.CONFIG.withCommitWait(Duration.ofMillis(300)));
    two.resource.whilePreparing(() -> two.resource.unavailable = true);
    Outcome<String> result = run();
    assertThat(result).isInstanceOf(Outcome.Pending.class);
    await().until(() -> direction(result.id()) != Outcome.Direction.UNDECIDED);
    assertThat(coordinator.inDoubt().silent()).containsOnlyKeys("two");
    assertThat(two.open).as("connections that are not the branch's own").hasValueLessThan(2);

    close();
    two.resource.unavailable = false;
    open();
    await().until(() -> coordinator.outcome(result.id()).orElseThrow() instanceof Outcome.Done);
    assertThat(two.resource.prepared).isEmpty();
    assertThat(two.resource.calls).endsWith("commit");
  }

  /** The caller has received {@code Pending}, so background recovery must abort the transaction. */
  @Test
  void a_hanging_prepare_is_rolled_back_after_the_caller_stops_waiting() throws Exception {
    close();
    open(Banks.CONFIG.withCommitWait(Duration.ofMillis(300)));
    CountDownLatch resume = new CountDownLatch(1);
    CountDownLatch preparing = new CountDownLatch(1);
    two.resource.whilePreparing(() -> {
      preparing.countDown();
      blockOn(resume);
    });
    TxId tx = run().id();
    preparing.await();
    assertThat(direction(tx)).isEqualTo(Outcome.Direction.UNDECIDED);

    await()
        .until(() -> {
          coordinator.runMaintenance();
          return direction(tx) != Outcome.Direction.UNDECIDED;
        });
    resume.countDown();
    await().until(() -> direction(tx) == null);
    assertThat(coordinator.outcome(tx)).containsInstanceOf(Outcome.Undone.class);
    assertThat(one.resource.prepared).isEmpty();
    assertThat(two.resource.prepared).isEmpty();
  }

  private static void blockOn(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the direction of a pending transaction, or {@code null} if it is not pending. */
  private Outcome.@Nullable Direction direction(TxId tx) {
    return coordinator.outcome(tx).orElseThrow() instanceof Outcome.Pending<?> pending
        ? pending.direction()
        : null;
  }

  @Test
  void a_branch_that_cannot_begin_is_refused_and_its_connection_closed() throws Exception {
    one.resource.fails("start", XAException.XAER_RMERR);
    try (TwoPhaseTransaction tx = coordinator.begin()) {
      assertThatThrownBy(() -> tx.connection(atOne))
          .isInstanceOf(SQLException.class)
          .hasMessage("branch not begun: XAER_RMERR");
    }
    assertThat(one.open).hasValue(0);
  }

  @Test
  void a_foreign_branch_is_listed_with_its_raw_xid() {
    one.resource.prepared.add(new ForeignXid());
    assertThat(coordinator.inDoubt().branches())
        .singleElement()
        .satisfies(branch -> {
          assertThat(branch.globalId()).isEqualTo("7:0a0b:ff");
          assertThat(branch.fate()).isEqualTo(InDoubt.Fate.FOREIGN);
        });
  }

  private record ForeignXid() implements Xid {
    @Override
    public int getFormatId() {
      return 7;
    }

    @Override
    public byte[] getGlobalTransactionId() {
      return new byte[] {10, 11};
    }

    @Override
    public byte[] getBranchQualifier() {
      return new byte[] {-1};
    }
  }

  @Test
  void outcomes_that_xa_cannot_determine_are_unknown() {
    BranchId id = new BranchId(new TxId("bank.1.1"), "one");
    one.resource.unavailable = true;
    assertThat(atOne.store().finish(id, true, new byte[0], 5)).isInstanceOf(Verdict.Unknown.class);
    assertThat(atOne.store().readBack(new byte[0])).isInstanceOf(Verdict.Unknown.class);
    assertThat(atOne.store().recoverVote(id, new byte[0])).isInstanceOf(Verdict.Unknown.class);
  }
}
