package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The end of a saga wakes the oldest waiter of each of its locks. The clock stands still after such
 * a release, so no poll can explain a result.
 */
class LockWakeUpTest extends Running {
  private final TransactionLog log = log();
  private ScriptedEngine engine;

  private Step<String, Void> step(String name) {
    return steps.compensatable(name, (call, input) -> {}, (call, input) -> {});
  }

  private Step<String, Void> reserve() {
    return step("reserve").lock(sku -> sku);
  }

  private static SagaBuilder<String> order() {
    return SagaDefinition.named("order", 1, String.class);
  }

  /** Starts sagas for one key, of which the first gets the lock. */
  private void queue(SagaBuilder<String> saga, String... ids) throws Exception {
    engine = new ScriptedEngine(log, saga.build());
    for (String id : ids) {
      engine.start(id, "lamp");
    }
  }

  /** Starts a saga whose first step succeeds, so that it has something to compensate. */
  private void startAndPay(String id) throws Exception {
    engine.start(id, "lamp");
    engine.succeed(id + ":+pay");
  }

  /** Acquires the lock for a transaction that this engine does not run, as another replica does. */
  private void holdElsewhere(String id) throws Exception {
    append(id, 0, LogRecord.Kind.BEGIN, Set.of("lamp"));
  }

  private void endElsewhere(String id) throws Exception {
    append(id, 1, LogRecord.Kind.END, Set.of());
  }

  private void append(String id, int seq, LogRecord.Kind kind, Set<String> locks) throws Exception {
    log.append(
        engine.epoch,
        List.of(
            new LogRecord(
                new TxId(id), seq, kind, LogRecord.Force.FORCED, null, locks, new byte[1])));
  }

  /** Lets ten sagas reach their longest backoff, and then see a new holder on another replica. */
  private void queueBehindABusyLock() throws Exception {
    queue(order().then(step("reserve").lock(sku -> sku, Duration.ofMinutes(1))));
    holdElsewhere("first");
    for (int i = 0; i < 10; i++) {
      engine.start("waiter" + i, "lamp");
    }
    engine.advance(Duration.ofSeconds(2));
    endElsewhere("first");
    holdElsewhere("second");
    engine.advance(Duration.ofSeconds(1));
  }

  private int pollsWithin(Duration time) {
    engine.appends.clear();
    engine.advance(time);
    return engine.appends.size();
  }

  private void failNextAppend() {
    engine.intercept(write -> {
      throw new LogUnavailableException("injected");
    });
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void each_release_wakes_only_the_oldest_waiter(Durability durability) throws Exception {
    queue(order().then(reserve()).durability(durability), "a", "b", "c", "d");
    engine.advance(Duration.ofSeconds(2));
    engine.appends.clear();
    engine.succeed("a:+reserve", "b:+reserve", "c:+reserve", "d:+reserve");
    assertThat(engine.appends).as("four ends and three acquisitions").hasSize(7);
  }

  @Test
  void a_rollback_releases_the_lock_only_when_it_has_ended() throws Exception {
    queue(order().then(reserve()).then(step("pay")), "a", "b");
    engine.succeed("a:+reserve");
    engine.reply("a:+pay", new Verdict.No("declined"));
    assertThat(engine.inFlight()).containsExactly("a:-reserve");
    engine.succeed("a:-reserve");
    assertThat(engine.inFlight()).containsExactly("b:+reserve");
  }

  @Test
  void a_holder_that_was_recovered_wakes_the_waiter() throws Exception {
    queue(order().then(reserve()), "a", "b");
    failNextAppend();
    engine.succeed("a:+reserve");
    engine.recover("a");
    engine.succeed("a:+reserve");
    assertThat(engine.inFlight()).containsExactly("b:+reserve");
  }

  @Test
  void a_waiter_that_is_rolling_back_is_skipped() throws Exception {
    queue(order().then(step("pay")).then(reserve()));
    for (String id : List.of("a", "timedOut")) {
      startAndPay(id);
    }
    engine.advance(Duration.ofSeconds(4));
    for (String id : List.of("cancelled", "d")) {
      startAndPay(id);
    }
    engine.advance(Duration.ofSeconds(2));
    engine.cancel("cancelled");
    engine.succeed("a:+reserve");
    assertThat(engine.inFlight()).containsExactly("timedOut:-pay", "cancelled:-pay", "d:+reserve");
  }

  @Test
  void a_waiter_whose_cancellation_is_being_written_passes_the_wake_up_on() throws Exception {
    queue(order().then(reserve()), "a", "b", "c");
    engine.duringNextAppend(() -> engine.succeed("a:+reserve"));
    engine.cancel("b");
    assertThat(engine.outcome("b")).isInstanceOf(Outcome.Undone.class);
    assertThat(engine.inFlight()).containsExactly("c:+reserve");
  }

  @Test
  void a_waiter_whose_append_fails_passes_the_wake_up_on() throws Exception {
    queue(order().then(reserve()), "a", "b", "c");
    engine.intercept(ScriptedEngine.Action::run);
    failNextAppend();
    engine.succeed("a:+reserve");
    assertThat(engine.isLive("b")).isFalse();
    assertThat(engine.inFlight()).containsExactly("c:+reserve");
  }

  @Test
  void an_evicted_waiter_leaves_the_queue() throws Exception {
    queue(order().then(reserve()), "a", "b", "c");
    failNextAppend();
    engine.cancel("b");
    assertThat(engine.isLive("b")).isFalse();
    engine.succeed("a:+reserve");
    assertThat(engine.inFlight()).containsExactly("c:+reserve");
  }

  @Test
  void a_waiter_that_loses_the_race_keeps_its_place() throws Exception {
    queue(order().then(reserve()), "a", "b", "c");
    engine.intercept(ScriptedEngine.Action::run);
    engine.duringNextAppend(() -> engine.start("newcomer", "lamp"));
    engine.appends.clear();
    engine.succeed("a:+reserve");
    assertThat(engine.appends).as("an end, a denied request and a start").hasSize(3);
    engine.succeed("newcomer:+reserve");
    assertThat(engine.inFlight()).containsExactly("b:+reserve");
  }

  @Test
  void a_closing_engine_wakes_nobody() throws Exception {
    queue(order().then(reserve()), "a", "b");
    engine.close(() -> engine.succeed("a:+reserve"));
    assertThat(engine.history("a").getLast().kind()).isEqualTo(LogRecord.Kind.END);
    assertThat(engine.started).containsExactly("a:+reserve");
  }

  @Test
  void a_saga_requests_only_the_released_lock() throws Exception {
    queue(order().forEach("line", all -> List.of(all.split(",")), reserve().parallelism(4)));
    engine.start("a", "lamp");
    engine.start("b", "desk");
    engine.start("c", "lamp,desk,chair");
    engine.appends.clear();
    engine.succeed("c:+line/2");
    assertThat(engine.appends).as("a result requests no lock").hasSize(1);
    engine.succeed("a:+line/0");
    assertThat(engine.appends).hasSize(3);
    assertThat(engine.inFlight()).containsExactly("b:+line/0", "c:+line/0");
  }

  @Test
  void a_holder_of_two_locks_wakes_a_waiter_for_each() throws Exception {
    queue(order().forEach("line", all -> List.of(all.split(",")), reserve().parallelism(2)));
    engine.start("a", "lamp,desk");
    engine.start("b", "lamp");
    engine.start("c", "desk");
    engine.succeedTogether();
    assertThat(engine.inFlight()).containsExactly("c:+line/0", "b:+line/0");
  }

  @Test
  void the_oldest_waiter_finds_a_busy_lock_of_another_replica_free_within_20_ms() throws Exception {
    queueBehindABusyLock();
    for (int i = 0; i < 5; i++) {
      endElsewhere(i == 0 ? "second" : "next" + (i - 1));
      holdElsewhere("next" + i);
      // The oldest polls every 10 to 20 ms, and each of the others at most once.
      assertThat(pollsWithin(Duration.ofMillis(200))).isBetween(10, 20 + 9);
    }
    endElsewhere("next4");
    engine.advance(Duration.ofMillis(20));
    assertThat(engine.inFlight()).containsExactly("waiter0:+reserve");
  }

  @Test
  void only_four_busy_locks_are_polled_quickly_at_a_time() throws Exception {
    queue(order().then(step("reserve").lock(sku -> sku, Duration.ofMinutes(1))));
    for (int key = 0; key < 20; key++) {
      append("holder0/" + key, 0, LogRecord.Kind.BEGIN, Set.of("sku" + key));
      engine.start("waiter" + key, "sku" + key);
    }
    // Other locks are busy in each round, and get their turn.
    for (int first = 0; first < 20; first += 10) {
      engine.advance(Duration.ofSeconds(5));
      for (int key = first; key < first + 10; key++) {
        endElsewhere("holder0/" + key);
        append("holder1/" + key, 0, LogRecord.Kind.BEGIN, Set.of("sku" + key));
      }
      engine.advance(Duration.ofMillis(800));
      // Four waiters poll every 10 to 20 ms, and each of the others at most once.
      assertThat(pollsWithin(Duration.ofMillis(200))).isBetween(4 * 10, 4 * 20 + 16);
    }
  }

  @Test
  void a_lock_that_keeps_its_holder_is_polled_at_the_longest_backoff() throws Exception {
    queueBehindABusyLock();
    engine.advance(Duration.ofSeconds(3));
    assertThat(pollsWithin(Duration.ofSeconds(1))).isBetween(10 * 2, 10 * 4);
  }

  @Test
  void a_lock_whose_holder_runs_here_is_not_polled_and_its_waiters_time_out() throws Exception {
    queue(order().then(reserve()), "a", "b", "c");
    engine.advance(Duration.ofSeconds(2));
    engine.succeed("a:+reserve");
    assertThat(pollsWithin(Duration.ofSeconds(2))).isZero();
    engine.advance(Duration.ofSeconds(2));
    assertThat(engine.outcome("c"))
        .isInstanceOfSatisfying(
            Outcome.Undone.class, undone -> assertThat(undone.why()).endsWith(" is held"));
  }

  @Test
  void a_lock_whose_holder_has_left_memory_is_polled() throws Exception {
    queue(order().then(reserve()), "a", "b");
    failNextAppend();
    engine.succeed("a:+reserve");
    assertThat(engine.isLive("a")).isFalse();
    endElsewhere("a");
    engine.advance(Duration.ofSeconds(1));
    assertThat(engine.inFlight()).containsExactly("b:+reserve");
  }

  @Test
  void a_waiting_item_shares_the_lock_that_another_item_of_its_saga_acquires() throws Exception {
    queue(order().forEach("line", all -> List.of(all.split(",")), reserve().parallelism(2)));
    holdElsewhere("first");
    engine.start("a", "desk,lamp,lamp");
    engine.advance(Duration.ofMillis(1_234));
    engine.succeed("a:+line/0");
    endElsewhere("first");
    engine.advance(Duration.ofSeconds(1));
    assertThat(engine.inFlight()).containsExactlyInAnyOrder("a:+line/1", "a:+line/2");
  }
}
