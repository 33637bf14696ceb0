package io.quorate.twopc;

import static io.quorate.testsupport.Await.await;
import static io.quorate.twopc.Logged.logOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.testsupport.Thrown;
import io.quorate.twopc.jta.JtaTransactions;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery of enlisted branches whose connection is lost after the prepare. */
@Timeout(300)
final class EnlistedRecoveryTest {
  private static final BranchId ID = new BranchId(new TxId("bank.0.1"), "xa-1");

  @RegisterExtension final AutoCloser opened = new AutoCloser();
  @TempDir Path directory;
  private final ScriptedXaResource broker = new ScriptedXaResource();
  private final ScriptedXaResource other = new ScriptedXaResource();
  private final AtomicInteger connections = new AtomicInteger();
  private final Participant atBroker = participant("broker", broker);
  private final Participant atOther = participant("other", other);
  private final EnlistedRecovery recovery = EnlistedRecovery.of(List.of(atOther, atBroker));

  private Participant participant(String name, XAResource resource) {
    Callable<AutoCloseable> connect =
        () -> {
          connections.incrementAndGet();
          return connections::decrementAndGet;
        };
    return Participant.resource(name, connect, connection -> resource);
  }

  private TwoPhaseCoordinator open(Participant... participants) throws Exception {
    TransactionLog log = opened.add(FileTransactionLog.open(directory, Banks.LOG));
    return opened.add(TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0, participants));
  }

  private static Outcome<TxId> commit(TwoPhaseCoordinator coordinator, XAResource... resources)
      throws Exception {
    TwoPhaseTransaction tx = coordinator.begin();
    for (XAResource resource : resources) {
      tx.enlist(resource);
    }
    return tx.commit();
  }

  /** Commits a branch of the broker, whose connection is lost while another one prepares. */
  private Outcome<TxId> commitOnLostConnection(TwoPhaseCoordinator coordinator) throws Exception {
    ScriptedXaResource lost = broker.newConnection();
    return commit(
        coordinator, lost, other.newConnection().whilePreparing(() -> lost.unavailable = true));
  }

  @Test
  void an_unregistered_resource_rolls_back_every_transaction_and_names_the_remedy()
      throws Exception {
    TwoPhaseCoordinator coordinator = open(atOther);

    for (int i = 0; i < 2; i++) {
      ScriptedXaResource sender = broker.newConnection();
      Outcome<TxId> outcome = commit(coordinator, sender, other.newConnection());

      assertThat(outcome)
          .isEqualTo(
              new Outcome.Undone<>(
                  outcome.id(),
                  "xa-1 could not be recovered after a crash; open the coordinator with a"
                      + " Participant.resource or Participant.xa for its resource"));
      assertThat(sender.calls).endsWith("prepare", "rollback");
    }
    assertThat(broker.prepared).isEmpty();
    assertThat(other.prepared).isEmpty();
  }

  @Test
  void a_class_of_resources_is_looked_up_only_once() throws Exception {
    TwoPhaseCoordinator coordinator = open(atBroker);

    for (int i = 0; i < 3; i++) {
      assertThat(commit(coordinator, broker.newConnection(), broker.newConnection()))
          .isInstanceOf(Outcome.Done.class);
    }

    assertThat(broker.calls).containsExactly("recover");
  }

  @Test
  void an_unavailable_participant_refuses_nothing_and_postpones_the_lookup() throws Exception {
    TwoPhaseCoordinator coordinator = open(atOther);

    other.unavailable = true;
    assertThat(commit(coordinator, broker.newConnection(), broker.newConnection()))
        .isInstanceOf(Outcome.Done.class);

    other.unavailable = false;
    assertThat(commit(coordinator, broker.newConnection(), broker.newConnection()))
        .isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_registered_resource_commits_its_branch_without_a_warning() throws Throwable {
    TwoPhaseCoordinator coordinator = open(atOther, atBroker);

    String log =
        logOf(
            () -> assertThat(commitOnLostConnection(coordinator)).isInstanceOf(Outcome.Done.class));

    assertThat(log).doesNotContain("presumed committed");
    assertThat(broker.calls).containsExactly("recover", "recover", "commit");
    assertThat(connections).hasValue(0);
  }

  @Test
  void a_second_resource_of_a_known_class_is_reported_and_commits_once_it_is_registered()
      throws Throwable {
    try (var log = FileTransactionLog.open(directory, Banks.LOG);
        var coordinator = TwoPhaseCoordinator.open(log, Banks.CONFIG, () -> 0, atOther)) {
      assertThat(commit(coordinator, other.newConnection(), other.newConnection()))
          .isInstanceOf(Outcome.Done.class);
      assertThat(logOf(() -> commitOnLostConnection(coordinator)))
          .containsOnlyOnce("enlisted branch presumed committed")
          .contains(XaResourceManager.text(broker.prepared.getFirst()), "Participant.resource");
    }

    open(atOther, atBroker).runMaintenance();

    assertThat(broker.calls).endsWith("commit");
    assertThat(broker.prepared).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_unavailable_resource_does_not_block_the_branch_of_another(boolean commit)
      throws Exception {
    other.unavailable = true;
    broker.prepared.add(ID.xid());

    assertThat(recovery.holds(ID)).isTrue();
    assertThat(recovery.finish(ID, commit, 1)).isInstanceOf(Verdict.Ok.class);
    assertThat(broker.calls).endsWith(commit ? "commit" : "rollback");
    assertThat(connections).hasValue(0);
  }

  @Test
  @Tag("integration")
  void a_hanging_resource_is_skipped_until_it_responds_again() {
    CompletableFuture<AutoCloseable> connected = new CompletableFuture<>();
    var stores =
        EnlistedRecovery.of(
            List.of(Participant.resource("other", connected::join, connection -> other), atBroker));
    broker.prepared.add(ID.xid());

    assertThat(stores.finish(ID, true, 1)).isInstanceOf(Verdict.Ok.class);
    assertThatThrownBy(() -> stores.holds(ID)).hasMessageContaining("has not returned yet");

    connected.complete(() -> {});
    await().ignoreExceptions().until(() -> !stores.holds(ID));
  }

  @Test
  void a_branch_is_not_absent_while_a_resource_is_unavailable() {
    other.unavailable = true;

    assertThat(recovery.finish(ID, true, 2)).isEqualTo(new Verdict.Unknown("other: XAER_RMFAIL"));
    assertThatThrownBy(() -> recovery.holds(ID)).isInstanceOf(SQLException.class);
  }

  @Test
  void a_failure_to_connect_or_close_affects_no_other_result() throws Exception {
    Callable<AutoCloseable> fails =
        () -> {
          throw Thrown.ERROR.raise();
        };
    AutoCloseable unclosable = fails::call;
    broker.prepared.add(ID.xid());
    TwoPhaseCoordinator coordinator =
        open(
            Participant.resource("other", fails, connection -> other),
            Participant.resource("broker", () -> unclosable, connection -> broker));

    assertThat(coordinator.inDoubt().silent()).containsOnlyKeys("other");
    coordinator.runMaintenance();
    assertThat(broker.calls).endsWith("rollback");
  }

  @Test
  void a_resource_has_no_jdbc_connections() throws Exception {
    TwoPhaseCoordinator coordinator = open(atBroker);
    List<Callable<?>> requests =
        List.of(
            atBroker::connection,
            () -> coordinator.run(tx -> tx.connection(atBroker)),
            JtaTransactions.of(coordinator).dataSource(atBroker)::getConnection);

    for (Callable<?> request : requests) {
      assertThatThrownBy(request::call)
          .isInstanceOf(SQLFeatureNotSupportedException.class)
          .hasMessageContaining("broker is for recovery only");
    }
  }
}
