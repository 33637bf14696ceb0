package io.quorate.tcc;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Resolution.Action;
import io.quorate.core.tx.remote.Inquiry;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TCC coordinators as equal replicas on PostgreSQL. */
@Timeout(300)
class TccReplicasTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TxId ID = new TxId("trip/1");
  private static final TccConfig CONFIG =
      TccConfig.defaults()
          .withRuntime(
              RuntimeConfig.defaults()
                  .withLease(LONG)
                  .withPollInterval(Duration.ofMillis(20))
                  .withCloseWait(Duration.ZERO));

  private final FakeResource hotel = FakeResource.named("hotel", 80);
  private DataSource storage;
  private JdbcTransactionLog log;
  private TccCoordinator first;
  private TccCoordinator second;

  DataSource newLogDatabase() throws SQLException {
    return PostgresBanks.open("log").dataSource();
  }

  @BeforeEach
  void open() throws SQLException {
    storage = newLogDatabase();
    log = JdbcTransactionLog.open(JdbcLogConfig.builder(storage).createTables(true).build());
    first = TccCoordinator.share(log, CONFIG, hotel.participant());
    second = TccCoordinator.share(log, CONFIG, hotel.participant());
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
    log.close();
  }

  /** Closes the first replica during a call of this phase. */
  private void stopFirstAt(Phase stuck) throws InterruptedException {
    CountDownLatch reached = new CountDownLatch(1);
    hotel.beforeEachCall(call -> {
      if (call.branch().phase() != stuck || reached.getCount() == 0) {
        return null;
      }
      reached.countDown();
      try {
        new CountDownLatch(1).await();
        return null;
      } catch (InterruptedException closing) {
        return closing;
      }
    });
    var unused = first.runAsync(ID, LONG, hotel.with("room"));
    reached.await();

    first.close();
  }

  @ParameterizedTest
  @CsvSource({"hotel", "renamed"})
  @Tag("integration")
  void an_unreadable_transaction_waits_for_a_replica_that_can_read_it(String name)
      throws Exception {
    second.close();
    stopFirstAt(Phase.CONFIRM);
    var changed =
        Participant.named(name, Move.class, Move.class).local(StubResource.with(move -> move));

    try (var unable = TccCoordinator.share(log, CONFIG, changed)) {
      await().until(() -> !unable.operator().setAside(null, 1).isEmpty());
      assertThat(unable.ask(ID).fate()).isEqualTo(Inquiry.Fate.UNFINISHED);
      try (var able = TccCoordinator.share(log, CONFIG, hotel.participant())) {
        assertThat(able.run(ID, LONG, hotel.with("room"))).isInstanceOf(Outcome.Done.class);
      }
    }
    assertThat(hotel.confirmed()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"TRY, false", "CONFIRM, true"})
  void a_surviving_replica_confirms_committed_transactions_and_cancels_undecided_ones(
      Phase stuck, boolean isConfirmed) throws Exception {
    stopFirstAt(stuck);

    assertThat(second.run(ID, LONG, hotel.with("room")))
        .isInstanceOf(isConfirmed ? Outcome.Done.class : Outcome.Undone.class);
    assertThat(hotel.confirmed()).hasSize(isConfirmed ? 1 : 0);
    assertThat(hotel.held()).isEmpty();
  }

  @Test
  void a_long_outage_stays_with_its_owner_is_taken_over_and_can_be_resolved_on_any_replica()
      throws Exception {
    var outage = new Outage();
    first.close();
    second.close();
    first = TccCoordinator.share(log, CONFIG, outage.stock);
    second = TccCoordinator.share(log, CONFIG, outage.stock);
    var unused = first.runAsync(ID, LONG, outage.stock.with("sofa"));

    outage.awaitCalls(100);
    assertThat(outage.calls)
        .extracting(BranchRef::epoch)
        .containsOnly(outage.calls.getFirst().epoch());
    assertThat(outage.calls).extracting(BranchRef::attempt).isSorted().doesNotHaveDuplicates();

    first.close();
    outage.calls.clear();
    outage.awaitCalls(100);
    try (var third = TccCoordinator.share(log, CONFIG, outage.stock)) {
      third.operator().resolve(ID, new Resolution("stock", Action.TAKE_AS_DONE, "ann", "by hand"));

      assertThat(third.run(ID, LONG, outage.stock.with("sofa"))).isInstanceOf(Outcome.Done.class);
    }
    assertThat(log.read(ID)).hasSizeLessThan(50);
  }

  @Test
  void another_replica_sees_and_cancels_an_interactive_transaction() throws Exception {
    Outcome<Long> outcome =
        first.run(
            ID,
            LONG,
            Codec.of(Long.class),
            scope -> {
              long price = scope.reserve(hotel.with("room"));
              assertThat(second.ask(ID).fate()).isEqualTo(Inquiry.Fate.UNFINISHED);
              second.cancel(ID, "changed mind").get();
              return price;
            });

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Undone.class, undone -> assertThat(undone.why()).contains("changed mind"));
    assertThat(hotel.held()).isEmpty();
    assertThat(second.runHere(new TxId("trip/2"), LONG, hotel.with("room")))
        .isInstanceOf(Outcome.Done.class);
    assertThat(first.runHere(new TxId("trip/2"), LONG, hotel.with("room")))
        .isInstanceOf(Outcome.Done.class);
    assertThat(hotel.confirmed()).hasSize(1);
  }

  @Test
  void the_first_record_is_durable_before_any_call_even_with_leases() throws Exception {
    var asking = hotel.participant().asking();
    try (var leased = TccCoordinator.share(log, CONFIG.leased(LONG.multipliedBy(2)), asking)) {
      assertThat(leased.run(ID, LONG, asking.with("room"))).isInstanceOf(Outcome.Done.class);
    }

    assertThat(log.read(ID).getFirst().force()).isEqualTo(LogRecord.Force.FORCED);
  }

  @Test
  void fencing_tokens_keep_increasing_after_the_log_is_restored() throws Exception {
    long highest = second.epoch().number();
    try (Connection connection = storage.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("update tx_epoch set number = number - 1");
    }
    await()
        .until(() ->
            first.epoch().number() > highest
                && first.state().status() == CoordinatorState.Status.RUNNING);
    List<Long> tokens = new CopyOnWriteArrayList<>();
    hotel.beforeEachCall(call -> {
      tokens.add(call.branch().epoch().number());
      return null;
    });

    assertThat(first.run(ID, LONG, hotel.with("room"))).isInstanceOf(Outcome.Done.class);

    assertThat(tokens).hasSize(2).allMatch(token -> token > highest);
  }
}
