package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the recovery scenarios on the PostgreSQL log, and tests a takeover from a live coordinator.
 */
class PostgresLogTest extends LogScenarios {
  private static final Duration LONG = Duration.ofMinutes(5);

  private DataSource storage;

  @BeforeEach
  void create() throws SQLException {
    storage = newLogDatabase();
  }

  DataSource newLogDatabase() throws SQLException {
    return PostgresBanks.open("log").dataSource();
  }

  @Override
  TransactionLog openLog() {
    return JdbcTransactionLog.open(JdbcLogConfig.builder(storage).createTables(true).build());
  }

  @Test
  void a_paused_coordinator_has_no_effect_after_a_takeover() throws Exception {
    Bank a = PostgresBanks.open("bank-a").with("alice", 1000);
    Bank b = PostgresBanks.open("bank-b").with("bob", 0);
    CountDownLatch tryStarted = new CountDownLatch(1);
    CountDownLatch paused = new CountDownLatch(1);
    Participant<Move, String> slowB =
        Participant.named("bank-b", Move.class, String.class)
            .calls((ref, move) -> {
              tryStarted.countDown();
              TccCoordinatorTest.await(paused);
              return b.participant()
                  .handler()
                  .handle(ref, io.quorate.core.tx.codec.Codec.of(Move.class).encode(move));
            });
    CompletableFuture<CoordinatorState> stopped = new CompletableFuture<>();
    RuntimeConfig stable =
        RuntimeConfig.defaults().withOwner("bank").withPollInterval(Duration.ofMillis(5));
    RuntimeConfig watched =
        stable.withListener(state -> {
          if (state.status() == CoordinatorState.Status.STOPPED) {
            stopped.complete(state);
          }
        });
    TxId id = new TxId("transfer/1");
    var debit = a.participant().with(Move.from("alice", 300));
    Move credit = Move.to("bob", 300);
    TccConfig config = TccConfig.defaults();
    try (var log = openLog();
        var otherLog = openLog();
        var before =
            TccCoordinator.open(log, config.withRuntime(watched), a.participant(), slowB)) {
      var result = before.runAsync(id, LONG, debit, slowB.with(credit));
      tryStarted.await();
      try (var after =
          TccCoordinator.open(
              otherLog, config.withRuntime(stable), a.participant(), b.participant())) {
        assertThat(after.run(id, LONG, debit, b.participant().with(credit)))
            .isEqualTo(new Outcome.Undone<>(id, "its coordinator stopped before it was decided"));
        paused.countDown();
        assertThat(stopped.get().why()).contains("another coordinator has taken over");
        assertThat(result.get()).isInstanceOf(Outcome.Pending.class);
        assertThat(a.free()).isEqualTo(1000);
        assertThat(a.held() + b.held() + b.free()).isZero();
        assertThat(after.run(new TxId("transfer/2"), LONG, debit)).isInstanceOf(Outcome.Done.class);
      }
    }
  }
}
