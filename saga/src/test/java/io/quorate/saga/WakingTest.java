package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Postgres;
import io.quorate.saga.Replicas.Instance;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reply or a signal wakes a saga that another replica has released, on PostgreSQL. */
@Tag("integration")
@Timeout(120)
final class WakingTest {
  private static final int SAGAS = 20;
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  /** Periodic polls depend on the elapsed time, not on the work. */
  private static final RuntimeConfig QUIET =
      Replicas.CONFIG
          .withLease(Duration.ofHours(1))
          .withPollInterval(Duration.ofMinutes(1))
          .withEvictAfter(Duration.ZERO);

  private final HikariDataSource database =
      Replicas.prepare(
          Postgres.shared().url(requireNonNull(Postgres.shared().newDatabase().getDatabaseName())));
  private final Replicas replicas = new Replicas(database);
  private final Steps<String> steps = Step.on(String.class);
  private final BlockingQueue<BranchRef> requests = new LinkedBlockingQueue<>();
  private final Step<String, String> card = steps.await("card", String.class);

  WakingTest() throws SQLException {}

  @AfterEach
  void close() {
    replicas.close();
    database.close();
  }

  private Step<String, Void> request(String name) {
    return steps.retriableRequest(name, Codec.nothing(), (call, _) -> requests.add(call.branch()));
  }

  private void awaitReleased(int sagas) {
    String released = "select tx from tx_head where shard = ? and held < 0 and status = 0";
    await().until(() -> replicas.query(released).size() == sagas);
  }

  /** Records the statements that have returned, except for the raises of the log's clock. */
  private static List<String> statementsOf(Instance replica) {
    List<String> sent = new CopyOnWriteArrayList<>();
    replica.link().hook =
        (sql, isResponse) -> {
          if (isResponse && !sql.contains("set clock")) {
            sent.add(withoutSchema(sql));
          }
        };
    return sent;
  }

  private static String withoutSchema(String sql) {
    return sql.replaceAll("\"\\w+\"\\.", "");
  }

  private static boolean isAppend(String sql) {
    return withoutSchema(sql).contains("insert into tx_log");
  }

  private static boolean isRelease(String sql) {
    return sql.contains("set held = given.held");
  }

  private static boolean isGlance(String sql) {
    return sql.startsWith("select tx, seq, status");
  }

  /** Starts a replica that has seen its peers, and will not poll again for a minute. */
  private Instance startQuiet(SagaDefinition<?> saga) throws Exception {
    Instance replica = replicas.start(QUIET, saga);
    List<String> sent = statementsOf(replica);
    await()
        .until(() -> {
          replica.sagas().nudge();
          return sent.stream().filter(DatabaseLink::isPoll).count() >= 2;
        });
    return replica;
  }

  @Test
  void waking_takes_two_round_trips_and_one_commit() throws Exception {
    var saga = Running.saga(1, request("pay"));
    Instance owner = startQuiet(saga);
    Instance other = startQuiet(saga);
    for (int i = 0; i < SAGAS; i++) {
      owner.sagas().start(saga, replicas.id("order-" + i), "lamp");
    }
    awaitReleased(SAGAS);
    List<String> sent = statementsOf(other);

    for (int i = 0; i < SAGAS; i++) {
      BranchRef request = requests.take();
      assertThat(other.sagas().reply(request.key(), OK)).isTrue();
      assertThat(owner.sagas().outcome(request.tx())).containsInstanceOf(Outcome.Done.class);
    }

    // Each statement is one round trip, and only an append writes.
    assertThat(sent).filteredOn(WakingTest::isAppend).hasSize(SAGAS);
    assertThat(sent).filteredOn(sql -> sql.startsWith("select seq, kind")).hasSize(SAGAS);
    assertThat(sent)
        .filteredOn(sql -> sql.matches("(?s).*tx_(head|log|inbox).*"))
        .hasSize(2 * SAGAS);
  }

  @Test
  void an_idle_wait_adds_no_statement_to_the_polls() throws Exception {
    var saga = Running.saga(1, request("pay"));
    Instance owner = replicas.start(saga);
    replicas.start(saga);
    owner.awaitPolls();
    owner.sagas().start(saga, replicas.id("order"), "lamp");
    awaitReleased(1);
    List<String> sent = statementsOf(owner);

    await()
        .untilAsserted(() ->
            assertThat(List.copyOf(sent).reversed().stream().limit(40))
                .hasSize(40)
                .allMatch(sql -> DatabaseLink.isPoll(sql) || sql.contains("from tx_signal")));
  }

  @Test
  void each_owner_has_a_larger_token() throws Exception {
    var saga = Running.saga(1, request("a"), request("b"), request("c"), request("d"));
    List<Instance> both = List.of(startQuiet(saga), startQuiet(saga));
    both.getFirst().sagas().start(saga, replicas.id("order"), "lamp");
    List<Long> tokens = new ArrayList<>();

    for (int replica : List.of(1, 1, 0, 1)) {
      BranchRef request = requests.take();
      tokens.add(request.epoch().number());
      awaitReleased(1);
      both.get(replica).sagas().reply(request.key(), OK);
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void no_step_is_called_before_the_claim_has_committed() throws Exception {
    var saga = Running.saga(1, request("pay"), request("ship"));
    Instance owner = startQuiet(saga);
    Instance other = startQuiet(saga);
    owner.sagas().start(saga, replicas.id("order"), "lamp");
    String key = requests.take().key();
    awaitReleased(1);
    other.link().hook =
        (sql, _) -> {
          if (isAppend(sql)) {
            throw new SQLException("could not extend file", "58030");
          }
        };

    assertThatThrownBy(() -> other.sagas().reply(key, OK))
        .isInstanceOf(LogUnavailableException.class);
    assertThat(requests).isEmpty();

    owner.sagas().reply(key, OK);
    assertThat(requests.take().branch()).isEqualTo("ship");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_signal_that_finds_a_due_timer_or_retry_takes_an_ordinary_claim(boolean isTimer)
      throws Exception {
    var calls = new AtomicInteger();
    Step.Call<String> pack =
        (_, _) -> calls.incrementAndGet() == 1 ? new Verdict.Unknown("busy") : OK;
    Duration delay = Duration.ofSeconds(3);
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .step(card)
            .step(
                isTimer
                    ? steps.sleep("pack", delay)
                    : steps
                        .compensatableCall("pack", Codec.nothing(), pack, (_, _, _) -> OK)
                        .retry(new Retry(delay, delay, 3, /* jitter= */ 0)))
            .build();
    Instance owner = startQuiet(saga);
    Instance other = startQuiet(saga);
    TxId id = replicas.id("order");
    owner.sagas().start(saga, id, "lamp");
    awaitReleased(1);
    owner.sagas().close();
    await().until(() -> other.log().now().isAfter(other.log().head(id).orElseThrow().due()));
    List<String> sent = statementsOf(other);

    other.sagas().signal(id, card, "4242");

    assertThat(sent).anyMatch(DatabaseLink::isClaim);
    assertThat(other.sagas().run(saga, id, "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_replica_that_rejoins_while_it_stores_a_signal_uses_no_earlier_token() throws Exception {
    var saga = Running.saga(1, card);
    Instance owner = replicas.start(saga);
    Instance other = replicas.start(saga);
    TxId id = replicas.id("order");
    owner.sagas().start(saga, id, "lamp");
    awaitReleased(1);
    List<String> rejoined = new ArrayList<>();
    other.link().hook =
        (sql, isResponse) -> {
          if (isResponse && withoutSchema(sql).contains("insert into tx_signal")) {
            String member = replicas.members().getLast();
            replicas.query(
                "delete from tx_member where shard = ? and number = %s returning 1"
                    .formatted(member));
            await().until(() -> replicas.members().size() == 2 && other.sagas().holdsLog());
            rejoined.addAll(replicas.members());
          }
        };

    other.sagas().signal(id, card, "4242");

    assertThat(other.sagas().outcome(id)).containsInstanceOf(Outcome.Done.class);
    assertThat(replicas.members()).isEqualTo(rejoined);
  }

  @Test
  void a_caller_learns_of_an_end_on_another_replica_before_its_next_poll() throws Exception {
    var saga = Running.saga(1, request("pay"));
    Instance other = startQuiet(saga);
    Instance owner = startQuiet(saga);
    List<String> sent = statementsOf(owner);
    var outcome = owner.sagas().runAsync(saga, replicas.id("order"), "lamp");
    awaitReleased(1);

    other.sagas().reply(requests.take().key(), OK);

    assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
    assertThat(sent)
        .anyMatch(WakingTest::isGlance)
        .noneMatch(it -> it.startsWith("select tx, seq from"));
  }

  @Test
  void a_timer_gets_no_release_of_its_own_and_no_close_watch() throws Exception {
    var saga = Running.saga(1, steps.sleep("wait", Duration.ofDays(1)));
    startQuiet(saga);
    Instance owner = startQuiet(saga);
    List<String> sent = statementsOf(owner);

    for (int i = 0; i < SAGAS; i++) {
      owner.sagas().run(saga, replicas.id("order-" + i), "lamp", Duration.ofMillis(20));
    }

    await().until(() -> sent.stream().anyMatch(WakingTest::isAppend));
    assertThat(sent).noneMatch(WakingTest::isGlance);
    assertThat(sent).filteredOn(WakingTest::isRelease).hasSizeLessThan(SAGAS / 4);
  }

  @Test
  void stored_signals_are_taken_and_marked_in_batches() throws Exception {
    var saga = Running.saga(1, card);
    Instance replica = replicas.start(saga);
    int backlog = 200;
    for (int i = 0; i < backlog; i++) {
      replica.sagas().start(saga, replicas.id("order-" + i), "lamp");
    }
    List<String> sent = statementsOf(replica);

    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      for (int i = 0; i < backlog; i++) {
        replica.sagas().signalWithin(replicas.id("order-" + i), card, "4242", connection);
      }
      connection.commit();
    }

    await()
        .until(
            () -> replicas.query("select 1 from tx_signal where shard = ? and pending").isEmpty());
    assertThat(replicas.query("select 1 from tx_head where shard = ? and status = 2"))
        .hasSize(backlog);
    assertThat(sent)
        .filteredOn(sql -> sql.startsWith("update tx_signal set due"))
        .hasSizeLessThan(backlog / 10);
    assertThat(sent)
        .filteredOn(sql -> sql.startsWith("update tx_signal set pending"))
        .hasSizeLessThan(backlog);
  }
}
