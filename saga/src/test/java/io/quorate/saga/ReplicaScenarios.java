package io.quorate.saga;

import static io.quorate.saga.Replicas.CONFIG;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.saga.Replicas.Instance;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests active-active replicas that share a log. Subclasses provide the PostgreSQL connection. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ReplicaScenarios {
  static final Step.Work<String> NOTHING = (call, input) -> {};
  static final List<String> ALL_STEPS = List.of("hold", "pay", "ship");
  private static final Resolution RETRY =
      new Resolution("ship", Resolution.Action.RETRY, "support", "repaired");

  HikariDataSource database;
  Replicas replicas;
  TxId id;
  SagaDefinition<String> order;

  /** Returns the URL of an empty database. */
  abstract String newDatabase() throws Exception;

  @BeforeAll
  void connect() throws Exception {
    database = Replicas.prepare(newDatabase());
  }

  @AfterAll
  void disconnect() throws Exception {
    database.close();
  }

  @BeforeEach
  void createShard() {
    replicas = new Replicas(database);
    id = replicas.id("order");
    order = replicas.order(1, NOTHING);
  }

  @AfterEach
  void stopReplicas() {
    replicas.close();
  }

  /** Holds up the action of one step until it is opened or interrupted. */
  static final class Gate implements Step.Work<String> {
    final CompletableFuture<BranchRef> reached = new CompletableFuture<>();
    final CountDownLatch open = new CountDownLatch(1);
    private final String step;

    Gate(String step) {
      this.step = step;
    }

    @Override
    public void run(StepContext call, String input) throws InterruptedException {
      if (call.branch().branch().equals(step) && call.branch().phase() == Phase.TRY) {
        reached.complete(call.branch());
        open.await();
      }
    }
  }

  Instance startAndHold(RuntimeConfig config, Gate gate) throws Exception {
    Instance owner = replicas.start(config, replicas.order(1, gate));
    var unused = owner.sagas().runAsync(order, id, "lamp");
    gate.reached.get();
    return owner;
  }

  void assertCompletes(Instance through) throws Exception {
    assertThat(through.sagas().run(order, id, "lamp")).isInstanceOf(Outcome.Done.class);
    assertThat(replicas.effects(id)).isEqualTo(ALL_STEPS);
  }

  private static Step.Work<String> failing(String step, AtomicBoolean isBroken) {
    return (call, input) -> {
      if (call.branch().branch().equals(step)
          && call.branch().phase() == Phase.TRY
          && isBroken.get()) {
        throw new IOException("unavailable");
      }
    };
  }

  @Test
  void any_replica_lists_awaits_and_cancels_a_saga_that_another_runs() throws Exception {
    startAndHold(CONFIG, new Gate("hold"));
    SagaCoordinator other = replicas.start(order).sagas();
    var outcome = other.runAsync(order, id, "lamp");

    assertThat(other.operator().unfinished(10)).extracting(TxHead::tx).containsExactly(id);
    assertThatThrownBy(() -> other.run(order, id, "sofa")).isInstanceOf(ReusedIdException.class);
    assertThatThrownBy(() -> other.operator().resolve(id, RETRY))
        .isInstanceOf(ResolutionRefusedException.class);
    assertThat(other.cancel(id, "changed mind").get().direction())
        .isEqualTo(Outcome.Direction.BACKWARD);

    assertThat(outcome.get()).isEqualTo(new Outcome.Undone<>(id, "cancelled: changed mind"));
    assertThat(other.cancel(id, "again").get().outcome()).isInstanceOf(Outcome.Undone.class);
    assertThatThrownBy(() -> other.cancel(new TxId("none"), "why").get())
        .hasCauseInstanceOf(IllegalArgumentException.class);
    await().until(() -> replicas.query("select id from tx_inbox where shard = ?").isEmpty());
  }

  @Test
  void any_replica_resolves_a_parked_saga() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean(true);
    var flaky = replicas.order(1, failing("ship", isBroken));
    assertThat(replicas.start(flaky).sagas().run(order, id, "lamp"))
        .isInstanceOf(Outcome.Parked.class);
    var newer = replicas.order(2, NOTHING);
    assertThat(replicas.start(newer).sagas().run(newer, id, "lamp"))
        .isInstanceOf(Outcome.Parked.class);
    Instance other = replicas.start(flaky);
    assertThat(other.sagas().run(order, id, "lamp")).isInstanceOf(Outcome.Parked.class);
    isBroken.set(false);

    other.sagas().operator().resolve(id, RETRY);

    assertCompletes(other);
  }

  @Test
  void a_resolution_is_applied_once_although_its_receiver_stops_before_responding()
      throws Exception {
    var broken = replicas.order(1, failing("ship", new AtomicBoolean(true)));
    Instance receiver = replicas.start(broken);
    assertThat(receiver.sagas().run(order, id, "lamp")).isInstanceOf(Outcome.Parked.class);
    Operator sender = replicas.start(replicas.order(2, NOTHING)).sagas().operator();
    receiver.link().hook =
        (sql, isResponse) -> {
          if (sql.contains("set response")) {
            DatabaseLink.DOWN.at(sql, isResponse);
          }
        };
    var resolved =
        CompletableFuture.runAsync(() -> sender.resolve(id, RETRY), Thread::startVirtualThread);
    await()
        .until(() ->
            replicas.query("select seq from tx_log where shard = ? and kind = 3").size() == 2);

    receiver.sagas().close();
    Operator successor = replicas.start(broken).sagas().operator();

    resolved.get();
    assertThat(successor.show(id).orElseThrow().decisions()).hasSize(1);
  }

  @Test
  void a_long_backoff_releases_the_saga_without_counting_as_a_crash() throws Exception {
    Retry hourly = Retry.exponential(Duration.ofHours(1), Duration.ofHours(1));
    Step.Work<String> down = failing("hold", new AtomicBoolean(true));
    var lazy =
        SagaDefinition.named("lazy", 1, String.class)
            .then(Step.on(String.class).compensatable("hold", down, NOTHING).retry(hourly))
            .durability(Durability.START_DURABLE)
            .build();
    var outcome = replicas.start(lazy).sagas().runAsync(lazy, id, "lamp");
    await()
        .until(
            () -> !replicas.query("select tx from tx_head where shard = ? and held < 0").isEmpty());

    replicas.start(lazy).sagas().cancel(id, "too late").get();

    assertThat(outcome.get()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void each_enlisted_saga_is_run_by_exactly_one_replica() throws Exception {
    List<String> calls = new CopyOnWriteArrayList<>();
    var counted = replicas.order(1, (call, input) -> calls.add(call.key()));
    RuntimeConfig small = CONFIG.withRecoveriesMax(3);
    replicas.start(small, counted);
    replicas.start(small, counted);
    SagaCoordinator sagas = replicas.start(small, counted).sagas();
    try (Connection local = database.getConnection()) {
      local.setAutoCommit(false);
      for (int i = 0; i < 40; i++) {
        sagas.startWithin(order, replicas.id("n" + i), "lamp", local);
      }
      local.commit();
    }

    await().until(() -> sagas.operator().unfinished(1).isEmpty());

    assertThat(calls).hasSize(120).doesNotHaveDuplicates();
  }

  @Test
  void a_draining_replica_claims_nothing_and_keeps_its_saga_from_a_successor_of_the_same_name()
      throws Exception {
    RuntimeConfig named = CONFIG.withOwner("orders").withCloseWait(Duration.ofMinutes(5));
    Gate gate = new Gate("pay");
    Instance draining = startAndHold(named, gate);
    Thread closing = Thread.startVirtualThread(draining.sagas()::close);
    await().until(() -> !draining.sagas().isRunning());
    TxId next = replicas.id("next");
    draining
        .log()
        .submit(order.protocol().enlist(next, order.input().encode("lamp"), draining.log().now()));
    draining.awaitPolls();
    assertThat(draining.log().head(next).orElseThrow().epoch()).isZero();
    List<TxId> called = new CopyOnWriteArrayList<>();
    Instance successor =
        replicas.start(named, replicas.order(1, (call, input) -> called.add(call.branch().tx())));

    assertThat(successor.sagas().run(order, next, "lamp")).isInstanceOf(Outcome.Done.class);
    gate.open.countDown();
    closing.join();

    assertCompletes(successor);
    assertThat(called).containsExactly(next, next, next);
  }

  @Test
  void a_claim_whose_response_is_lost_strands_nothing_even_during_a_repeated_start()
      throws Exception {
    Instance only = replicas.start(order);
    CompletableFuture<Void> startIsReading = new CompletableFuture<>();
    CompletableFuture<Void> pollsAgain = new CompletableFuture<>();
    AtomicBoolean wasLost = new AtomicBoolean();
    only.link().hook =
        (sql, isResponse) -> {
          if (isResponse && DatabaseLink.isClaim(sql) && !wasLost.getAndSet(true)) {
            startIsReading.join();
            DatabaseLink.DOWN.at(sql, true);
          } else if (DatabaseLink.isPoll(sql) && wasLost.get()) {
            pollsAgain.complete(null);
          } else if (sql.startsWith("select seq, kind") && startIsReading.complete(null)) {
            pollsAgain.join();
          }
        };

    only.log().submit(order.protocol().enlist(id, order.input().encode("lamp"), only.log().now()));

    assertCompletes(only);
    assertThat(wasLost).isTrue();
  }

  @Test
  void a_replica_without_the_new_definition_leaves_its_sagas_to_one_that_has_it() throws Exception {
    Instance old = replicas.start(CONFIG.withRecoveriesMax(1), order);
    Gate gate = new Gate("pay");
    var second = replicas.order(2, gate);
    TxId newer = replicas.id("newer");
    try (SagaCoordinator rolledBack = replicas.start(order, second).sagas()) {
      var unused = rolledBack.runAsync(second, newer, "lamp");
      gate.reached.get();
    }
    old.log().submit(order.protocol().enlist(id, order.input().encode("lamp"), old.log().now()));

    assertCompletes(old);
    assertThat(old.sagas().outcome(newer)).containsInstanceOf(Outcome.Pending.class);
    gate.open.countDown();
    assertThat(replicas.start(second).sagas().run(second, newer, "lamp"))
        .isInstanceOf(Outcome.Done.class);
    assertThat(replicas.effects(newer)).isEqualTo(ALL_STEPS);
  }

  @Test
  void a_replica_that_cannot_read_a_saga_reports_it_and_does_not_block_it() throws Exception {
    var changed =
        SagaDefinition.named("order", 1, String.class)
            .then(Step.on(String.class).pivot("other", NOTHING))
            .build();
    Operator unable = replicas.start(changed).sagas().operator();
    startAndHold(CONFIG, new Gate("pay")).sagas().close();

    await().until(() -> !unable.setAside(null, 1).isEmpty());
    assertThat(unable.show(id).orElseThrow().standing().outcome())
        .isInstanceOf(Outcome.Pending.class);

    assertCompletes(replicas.start(order));
  }

  @Test
  void the_barrier_accepts_a_saga_that_moves_to_an_older_member_and_back() throws Exception {
    List<Instance> both = new CopyOnWriteArrayList<>();
    List<Epoch> tokens = new CopyOnWriteArrayList<>();
    Retry retry = Retry.exponential(Duration.ofMillis(300), Duration.ofMillis(300)).attempts(1000);
    for (int i = 0; i < 2; i++) {
      int me = i;
      Step.Work<String> moving =
          (call, input) -> {
            if (tokens.size() % 2 != me && tokens.size() < 3) {
              assertThat(replicas.effect(call.branch(), input)).isInstanceOf(Verdict.Ok.class);
              tokens.add(call.branch().epoch());
              both.get(1 - me).link().hook = DatabaseLink.HEALTHY;
              both.get(me).link().hook =
                  (sql, isResponse) ->
                      (DatabaseLink.isClaim(sql) ? DatabaseLink.DOWN : DatabaseLink.HEALTHY)
                          .at(sql, isResponse);
            }
            if (tokens.size() < 3) {
              throw new IOException("response lost");
            }
          };
      both.add(
          replicas.start(CONFIG.withEvictAfter(Duration.ZERO), replicas.order(1, retry, moving)));
    }

    assertCompletes(both.get(1));

    assertThat(tokens).extracting(Epoch::number).hasSize(3).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void an_id_that_was_purged_is_parked_on_a_member_with_an_older_number() throws Exception {
    Instance older = replicas.start(order);
    assertCompletes(replicas.start(order));
    await().until(() -> older.log().purge(1) == 1);
    older.awaitPolls();

    assertThat(older.sagas().run(order, id, "lamp"))
        .isInstanceOf(Outcome.Parked.class)
        .asString()
        .contains("branch=hold", "id used by two transactions");
    assertThat(replicas.effects(id)).isEqualTo(ALL_STEPS);
  }

  @Test
  void a_purged_id_gets_a_higher_token_even_on_a_member_with_an_older_number() throws Exception {
    List<Long> tokens = new CopyOnWriteArrayList<>();
    Step.Work<String> note = (call, input) -> tokens.add(call.branch().epoch().number());
    var saga = Running.saga(1, Step.on(String.class).pivot("pay", note));
    Instance older = replicas.start(saga);
    replicas.start(saga).sagas().run(saga, id, "lamp");
    await().until(() -> older.log().purge(1) == 1);
    older.awaitPolls();

    assertThat(older.sagas().run(saga, id, "lamp")).isInstanceOf(Outcome.Done.class);
    assertThat(tokens).hasSize(2).isSorted();
  }

  @Test
  void replicas_that_start_the_same_ids_and_want_one_lock_run_each_saga_once_and_alone()
      throws Exception {
    List<TxId> calls = new CopyOnWriteArrayList<>();
    Step.Work<String> note = (call, input) -> calls.add(call.branch().tx());
    Steps<String> steps = Step.on(String.class);
    var locking =
        SagaDefinition.named("locking", 1, String.class)
            .then(
                steps
                    .compensatable("enter", note, NOTHING)
                    .lock(item -> item, Duration.ofMinutes(5)))
            .then(steps.pivot("leave", note))
            .build();
    List<Instance> all = List.of(replicas.start(locking), replicas.start(locking));
    List<CompletableFuture<Outcome<SagaResults>>> outcomes = new ArrayList<>();

    for (int i = 0; i < 8; i++) {
      for (Instance each : i % 2 == 0 ? all : all.reversed()) {
        outcomes.add(each.sagas().runAsync(locking, replicas.id("n" + i), "lamp"));
      }
    }

    assertThat(outcomes)
        .extracting(CompletableFuture::join)
        .hasOnlyElementsOfType(Outcome.Done.class);
    assertThat(calls)
        .hasSize(16)
        .isEqualTo(calls.stream().distinct().flatMap(tx -> Stream.of(tx, tx)).toList());
  }

  @Test
  void a_removed_replica_rejoins_and_its_operator_keeps_working() throws Exception {
    List<CoordinatorState.Status> states = new CopyOnWriteArrayList<>();
    Gate gate = new Gate("pay");
    Instance only = startAndHold(CONFIG.withListener(state -> states.add(state.status())), gate);
    Operator operator = only.sagas().operator();

    replicas.query("delete from tx_member where shard = ? returning number");
    await().until(() -> states.size() == 2);
    gate.open.countDown();

    assertCompletes(only);
    assertThat(operator.cancel(id, "support", "late").outcome()).isInstanceOf(Outcome.Done.class);
    only.sagas().close();
    assertThat(states)
        .containsExactly(
            CoordinatorState.Status.LOG_AWAY,
            CoordinatorState.Status.RUNNING,
            CoordinatorState.Status.STOPPED);
  }

  @Test
  void replicas_and_single_coordinators_run_each_others_starts_forward_and_back() throws Exception {
    try (var log = JdbcTransactionLog.open(replicas.logOn(database).build())) {
      Instance replica;
      try (var single = SagaCoordinator.open(log, CONFIG.withOwner("orders"), order)) {
        replica = replicas.start(CONFIG.withOwner("orders"), order);
        assertCompletes(replica);
        assertThat(single.holdsLog()).isTrue();
        assertThat(replica.sagas().holdsLog()).isFalse();
      }
      await().until(replica.sagas()::holdsLog);
      try (var standby = SagaCoordinator.join(log, CONFIG, order)) {
        assertThat(standby.run(order, replicas.id("second"), "lamp"))
            .isInstanceOf(Outcome.Done.class);
        assertThat(standby.holdsLog()).isFalse();
        replica.sagas().close();
        await().until(standby::holdsLog);
      }
    }
  }

  @Test
  void coordinators_of_one_jvm_are_kept_apart_by_their_shards() throws Exception {
    try (Replicas otherContext = new Replicas(database)) {
      Instance stranger = otherContext.start(order);
      startAndHold(CONFIG, new Gate("hold")).sagas().close();

      stranger.awaitPolls();

      assertThat(stranger.sagas().outcome(id)).isEmpty();
      assertThat(replicas.effects(id)).isEmpty();
    }
  }

  enum Fault {
    /** Nothing reaches the database or the participant any more. */
    KILL,
    /** The replica pauses, and resumes after the takeover. */
    FREEZE,
    /** Its statements and their responses are delayed, but it still reaches the participant. */
    SILENCE
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "KILL,lamp",
    "KILL,declined",
    "FREEZE,lamp",
    "FREEZE,declined",
    "SILENCE,lamp",
    "SILENCE,declined"
  })
  void a_fault_at_any_round_trip_leads_to_a_takeover_with_each_effect_once(
      Fault fault, String input) throws Exception {
    int point = 1;
    while (survives(fault, input, point)) {
      point++;
    }
    assertThat(point).isGreaterThan(10);
  }

  /**
   * Injects the fault at the given point, and checks that another replica finishes the saga.
   * Returns false if the saga ended before that point.
   */
  private boolean survives(Fault fault, String input, int point) throws Exception {
    CompletableFuture<Boolean> struck = new CompletableFuture<>();
    CompletableFuture<Void> healed = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(point);
    DatabaseLink.Hook hook =
        (sql, isResponse) -> {
          if (!DatabaseLink.isPoll(sql)
              && !DatabaseLink.isRenewal(sql)
              && left.decrementAndGet() == 0) {
            struck.complete(true);
          }
          if (struck.getNow(false)
              && !healed.isDone()
              && !(fault == Fault.SILENCE && sql.equals("call"))) {
            (fault == Fault.KILL ? DatabaseLink.DOWN : DatabaseLink.HEALTHY).at(sql, isResponse);
            healed.join();
            Thread.interrupted(); // The late call has to reach the barrier.
          }
        };
    Replicas run = new Replicas(database);
    TxId tx = run.id("order");
    boolean isDeclined = input.equals("declined");
    try (run) {
      RuntimeConfig brief =
          CONFIG
              .withLease(Duration.ofSeconds(1))
              .withObserver(event -> {
                if (event instanceof TxEvent.Ended) {
                  struck.complete(false);
                }
              });
      Instance victim = run.start(brief, run.order(1, (call, item) -> hook.at("call", false)));
      victim.link().hook = hook;
      if (isDeclined) { // Begins with a claim instead of a start.
        try (Connection local = database.getConnection()) {
          local.setAutoCommit(false);
          victim.sagas().startWithin(order, tx, input, local);
          local.commit();
        }
      } else {
        var unused = victim.sagas().runAsync(order, tx, input);
      }
      struck.get();
      Outcome<?> outcome = run.start(order).sagas().run(order, tx, input);
      healed.complete(null);
      assertThat(outcome)
          .as("point %d", point)
          .isInstanceOf(isDeclined ? Outcome.Undone.class : Outcome.Done.class);
    }
    assertThat(run.effects(tx))
        .as("point %d", point)
        .isEqualTo(isDeclined ? List.of("hold", "undo hold") : ALL_STEPS);
    return struck.get();
  }

  @Test
  @Tag("long")
  void an_outage_of_three_leases_removes_no_member_and_strands_no_saga() throws Exception {
    RuntimeConfig config = CONFIG.withLease(Duration.ofSeconds(5));
    Gate gate = new Gate("pay");
    List<Instance> all = List.of(startAndHold(config, gate), replicas.start(config, order));
    List<String> members = replicas.members();
    Instant end = all.getFirst().log().now().plus(config.lease().multipliedBy(3));

    all.forEach(each -> each.link().hook = DatabaseLink.DOWN);
    gate.open.countDown();
    await().until(() -> all.getFirst().log().now().isAfter(end));
    all.getLast().awaitPolls();
    all.getFirst().awaitPolls();

    assertCompletes(all.getLast());
    assertThat(replicas.members()).isEqualTo(members);
  }

  @Test
  @Tag("long")
  void the_lease_survives_steps_that_occupy_every_carrier_thread() throws Exception {
    CountDownLatch renewals = new CountDownLatch(5);
    Step.Work<String> computing =
        (call, input) -> {
          while (renewals.getCount() > 0 && !Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
          }
        };
    Instance busy =
        replicas.start(CONFIG.withLease(Duration.ofSeconds(5)), replicas.order(1, computing));
    replicas.start(order);
    List<String> members = replicas.members();
    busy.link().hook =
        (sql, isResponse) -> {
          if (isResponse && DatabaseLink.isRenewal(sql)) {
            renewals.countDown();
          }
        };

    var outcomes =
        IntStream.range(0, 4 * Runtime.getRuntime().availableProcessors())
            .mapToObj(i -> busy.sagas().runAsync(order, replicas.id("n" + i), "lamp"))
            .toList();

    assertThat(outcomes)
        .extracting(CompletableFuture::join)
        .hasOnlyElementsOfType(Outcome.Done.class);
    assertThat(replicas.members()).isEqualTo(members);
  }
}
