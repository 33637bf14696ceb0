package io.quorate.testkit.log;

import static io.quorate.testkit.internal.TestRecords.begin;
import static io.quorate.testkit.internal.TestRecords.end;
import static io.quorate.testkit.internal.TestRecords.locking;
import static io.quorate.testkit.internal.TestRecords.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LockHeldException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.harness.RoundTripProxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Requests that reach PostgreSQL late or in part, from a single coordinator and from a replica. */
@Timeout(120)
@ParameterizedClass
@ValueSource(booleans = {false, true})
@Tag("integration")
final class JdbcLogLateRequestTest {
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final TxId ID = tx("order");

  private final String prefix = PostgresServer.uniqueName("late_") + "_";
  private final RoundTripProxy network = new RoundTripProxy(Postgres.shared().port());
  private final boolean isReplica;
  private final FaultyDataSource faults;
  private JdbcTransactionLog log;
  private Epoch epoch;

  JdbcLogLateRequestTest(boolean isReplica) throws Exception {
    this.isReplica = isReplica;
    PGSimpleDataSource source = PostgresServer.dataSource(prefix);
    source.setPortNumbers(new int[] {network.port()});
    source.setOptions("-c default_transaction_isolation=serializable");
    faults = new FaultyDataSource(source, () -> Duration.ZERO);
  }

  /** Time stands still and the writer keeps its connection, so the next request is an append. */
  private void open(Duration unavailableAfter, Duration lease) throws Exception {
    log =
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(faults)
                .tablePrefix(prefix)
                .createTables(true)
                .ticker(() -> 0)
                .purgeEvery(Duration.ZERO)
                .idleConnectionAfter(Duration.ofMinutes(1))
                .unavailableAfter(unavailableAfter)
                .build());
    epoch = isReplica ? log.joinGroup("a", lease).orElseThrow().epoch() : log.acquire("a", lease);
    append(locking(begin(tx("holder")), "stock"));
    CommitGate.await(
        new CompletableFuture<>(),
        "select (count(*) = 1)::int from pg_stat_activity where application_name = '"
            + prefix
            + "'");
  }

  @AfterEach
  void close() throws Exception {
    try (network) {
      log.close();
    }
  }

  private void append(LogRecord record) throws Exception {
    log.append(epoch, List.of(record));
  }

  private RoundTripProxy.Delayed delayWholeRequest() {
    return network.delayNextRequest(Integer.MAX_VALUE, () -> {});
  }

  @Test
  void an_append_that_was_read_back_as_missing_is_not_written_by_its_late_request()
      throws Exception {
    open(Duration.ZERO, LEASE);
    RoundTripProxy.Delayed late = delayWholeRequest();
    faults.onConnect(() -> {
      throw new SQLException("connection refused", "08001");
    });
    assertThatThrownBy(() -> append(begin(ID))).isInstanceOf(IndeterminateException.class);
    faults.onConnect(() -> {});
    assertThat(log.read(ID)).isEmpty();

    late.deliver();

    assertThat(log.read(ID)).isEmpty();
    append(begin(ID));
  }

  @Test
  void a_rejected_append_is_not_written_by_its_late_request_once_the_lock_is_free()
      throws Exception {
    open(Duration.ofMinutes(1), LEASE);
    RoundTripProxy.Delayed late = delayWholeRequest();
    assertThatThrownBy(() -> append(locking(begin(ID), "stock")))
        .isInstanceOf(LockHeldException.class);
    append(end(tx("holder"), 1));

    late.deliver();

    assertThat(log.read(ID)).isEmpty();
  }

  @Test
  void a_late_request_does_not_restart_a_transaction_that_has_been_purged() throws Exception {
    open(Duration.ofMinutes(1), LEASE);
    RoundTripProxy.Delayed late = delayWholeRequest();
    append(begin(ID));
    append(end(ID, 1));
    Postgres.shared().execute("update " + prefix + "head set changed = 0");
    assertThat(log.purge(10)).isOne();

    late.deliver();

    assertThat(log.read(ID)).isEmpty();
  }

  @Test
  void reading_back_waits_for_a_commit_that_is_still_running() throws Exception {
    open(Duration.ZERO, LEASE);
    FutureTask<List<LogRecord>> reading =
        new FutureTask<>(() -> {
          assertThatThrownBy(() -> append(begin(ID))).isInstanceOf(IndeterminateException.class);
          // The read hits its lock timeout if the commit takes more than three seconds.
          return await()
              .ignoreExceptionsInstanceOf(LogUnavailableException.class)
              .until(() -> log.read(ID), history -> true);
        });
    CompletableFuture<Void> isCommitting = new CompletableFuture<>();
    RoundTripProxy.Delayed unanswered = network.delayNextRequest(0, isCommitting::join);
    try (CommitGate gate = new CommitGate(prefix)) {
      Thread.startVirtualThread(reading);
      gate.awaitCommit(reading);
      isCommitting.complete(null);
      CommitGate.await(
          reading,
          "select count(*) from pg_stat_activity where wait_event_type = 'Lock' and"
              + " application_name = '"
              + prefix
              + "'");
    }

    assertThat(reading.get()).containsExactly(begin(ID));
    unanswered.deliver();
  }

  /** The request stops before its COMMIT, or in the middle of its statement. */
  @ParameterizedTest
  @ValueSource(ints = {20, 200})
  void a_session_that_received_half_a_request_is_terminated(int bytesWithheld) throws Exception {
    open(Duration.ofMinutes(1), Duration.ofSeconds(2));
    RoundTripProxy.Delayed late = network.delayNextRequest(bytesWithheld, () -> {});

    append(begin(ID));
    late.deliver();

    assertThat(log.read(ID)).containsExactly(begin(ID));
  }
}
