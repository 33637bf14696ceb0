package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.remote.MalformedHeaderException;
import io.quorate.core.tx.remote.TxHeaders;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Correct programs always recognize their own barrier rows, and are never parked for sharing an ID.
 * Every call loses its first response, so that its repeat meets the row that it has written.
 */
@Tag("extended")
@ParameterizedClass
@ValueSource(strings = {"postgresql", "mysql"})
final class OwnBarrierRowsTest extends Running {
  private static final Retry UNTIL_IT_WORKS =
      Retry.exponential(Duration.ofMillis(5), Duration.ofMillis(50));
  private static final RuntimeConfig CONFIG = Replicas.CONFIG.withLease(ofDays(1));

  private final Step<String, String> approval = steps.await("approval", String.class, ofDays(20));
  private final SagaDefinition<String> order = order(1, "debit").build();

  @Parameter String product;
  private HikariDataSource pool;
  private Wallets wallets;
  private volatile boolean losesAllResponses;

  @BeforeEach
  void connect() throws SQLException {
    pool = opened(new HikariDataSource());
    pool.setJdbcUrl(Wallets.newDatabase(product));
    pool.setMinimumIdle(0);
    wallets = Wallets.on(product, pool);
    JdbcTransactionLog.createTables(pool, "tx_");
  }

  private Verdict book(StepContext call, int amount) throws MalformedHeaderException {
    Map<String, String> headers = TxHeaders.render(call.branch());
    Verdict verdict =
        wallets.handle(
            TxHeaders.parse(name -> Stream.ofNullable(headers.get(name)).toList()), amount);
    return call.attempt() == 1 || losesAllResponses ? new Verdict.Unknown("lost") : verdict;
  }

  private Step<String, byte[]> booking(String name, int amount) {
    return steps
        .compensatableCall(
            name,
            Codec.bytes(),
            (call, input) -> book(call, amount),
            (call, input, result) -> book(call, amount))
        .retry(UNTIL_IT_WORKS)
        .undoRetry(UNTIL_IT_WORKS);
  }

  private SagaBuilder<String> order(int version, String debit) {
    return SagaDefinition.named("order", version, String.class)
        .then(booking(debit, 40))
        .then(approval)
        .then(booking("fee", 2));
  }

  private JdbcTransactionLog log(AtomicLong aheadNanos) {
    return opened(
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(pool)
                .ticker(() -> System.nanoTime() + aheadNanos.get())
                .build()));
  }

  private SagaCoordinator replica(SagaDefinition<String> saga, AtomicLong aheadNanos) {
    SagaCoordinator sagas = opened(SagaCoordinator.share(log(aheadNanos), CONFIG, saga));
    await().until(sagas::holdsLog);
    return sagas;
  }

  private SagaCoordinator replica(SagaDefinition<String> saga) {
    return replica(saga, new AtomicLong());
  }

  /** Leaves two orders whose debit has been booked, but has no known outcome. */
  private void startInDoubt(SagaCoordinator sagas) throws Exception {
    losesAllResponses = true;
    for (String id : List.of("approved", "cancelled")) {
      sagas.start(order, new TxId(id), "lamp");
      await().until(() -> !wallets.bookings(id).isEmpty());
    }
  }

  private void finishBoth(SagaCoordinator sagas) throws Exception {
    losesAllResponses = false;
    finish(sagas, "approved", true);
    finish(sagas, "cancelled", false);
  }

  private void finish(SagaCoordinator sagas, String name, boolean isApproved) throws Exception {
    TxId id = new TxId(name);
    if (isApproved) {
      sagas.signal(id, approval, "yes");
    } else {
      sagas.cancel(id, "by the customer").get();
    }
    assertThat(awaitEnd(sagas, id))
        .isInstanceOf(isApproved ? Outcome.Done.class : Outcome.Undone.class);
    assertThat(wallets.bookings(name)).containsExactly(40, isApproved ? 2 : -40);
  }

  private static Outcome<?> awaitEnd(SagaCoordinator sagas, TxId id) {
    return await()
        .until(() -> sagas.outcome(id).orElseThrow(), end -> !(end instanceof Outcome.Pending));
  }

  @Test
  void a_start_is_repeated_in_every_way() throws Exception {
    SagaCoordinator first = replica(order);
    SagaCoordinator second = replica(order);
    startInDoubt(first);

    startInDoubt(first);
    startInDoubt(second);
    try (Connection connection = pool.getConnection()) {
      connection.setAutoCommit(false);
      second.startWithin(order, new TxId("approved"), "lamp", connection);
      connection.commit();
    }

    finishBoth(second);
    assertThat(first.run(order, new TxId("approved"), "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void the_coordinator_restarts() throws Exception {
    try (var sagas = SagaCoordinator.open(log(new AtomicLong()), CONFIG, order)) {
      startInDoubt(sagas);
    }

    finishBoth(opened(SagaCoordinator.open(log(new AtomicLong()), CONFIG, order)));
  }

  @Test
  void a_standby_takes_over_the_sagas_that_it_has_started() throws Exception {
    var active = opened(SagaCoordinator.open(log(new AtomicLong()), CONFIG, order));
    var standby = opened(SagaCoordinator.join(log(new AtomicLong()), CONFIG, order));
    startInDoubt(standby);

    active.close();
    await().until(standby::holdsLog);

    finishBoth(standby);
  }

  @Test
  void a_migration_renames_a_step_in_doubt() throws Exception {
    try (var sagas = replica(order)) {
      startInDoubt(sagas);
    }
    var migration = Migration.<String>from(1).rename("debit", "withdraw").keep("approval", "fee");

    finishBoth(replica(order(2, "withdraw").migrate(migration).build()));
  }

  @Test
  void a_migration_renames_a_step_that_was_called_with_a_due_time() throws Exception {
    AtomicLong clock = new AtomicLong();
    try (var sagas = replica(order, clock)) {
      sagas.start(order, ID, "lamp");
      await().until(() -> sagas.outcome(ID).toString().contains("[approval]"));
      clock.set(Duration.ofHours(2).toNanos());
      losesAllResponses = true;
      sagas.signal(ID, approval, "yes");
      await().until(() -> wallets.bookings(ID.value()).contains(2));
    }
    losesAllResponses = false;
    var renamed =
        SagaDefinition.named("order", 2, String.class)
            .then(booking("debit", 40))
            .then(approval)
            .then(booking("surcharge", 2))
            .then(steps.sleep("delivery", ofDays(7)))
            .migrate(
                Migration.<String>from(1)
                    .keep("debit", "approval")
                    .rename("fee", "surcharge")
                    .add("delivery"))
            .build();
    SagaCoordinator sagas = replica(renamed);

    sagas.cancel(ID, "by the customer").get();

    assertThat(awaitEnd(sagas, ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(wallets.bookings(ID.value())).containsExactly(40, 2, -2, -40);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void three_replicas_have_clocks_a_minute_apart(int survivor) throws Exception {
    List<AtomicLong> clocks = List.of(new AtomicLong(), new AtomicLong(), new AtomicLong());
    List<SagaCoordinator> replicas = new ArrayList<>();
    clocks.forEach(clock -> replicas.add(replica(order, clock)));
    for (int i = 0; i < 3; i++) {
      clocks.get(i).set(Duration.ofMinutes(i).toNanos());
      for (String id : List.of("approved/" + i, "cancelled/" + i)) {
        SagaCoordinator sagas = replicas.get(i);
        sagas.start(order, new TxId(id), "lamp");
        await().until(() -> sagas.outcome(new TxId(id)).toString().contains("[approval]"));
      }
    }
    SagaCoordinator last = replicas.remove(survivor);
    replicas.forEach(SagaCoordinator::close);

    for (int i = 0; i < 3; i++) {
      finish(last, "approved/" + i, true);
      finish(last, "cancelled/" + i, false);
    }
  }

  @Test
  void steps_and_compensations_follow_waits_of_20_days() throws Exception {
    var saga =
        saga(1, booking("debit", 40), steps.sleep("wait", ofDays(20)), booking("fee", 2), approval);
    TestSagas sagas = opened(TestSagas.open(saga));

    sagas.run(saga, ID, "lamp");
    sagas.advance(ofDays(41));

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(wallets.bookings(ID.value())).containsExactly(40, 2, -2, -40);
  }
}
