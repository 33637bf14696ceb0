package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.await;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.input;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.core.tx.runtime.Rig.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.engine.Quarantine;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.Standing;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a failing transaction is quarantined ("set aside" in the operator API) without
 * affecting others, and is retried later.
 */
@Timeout(300)
@Tag("repeat")
class FailureIsolationTest {
  private static final RuntimeConfig CONFIG = Rig.QUICK.withRecoveriesMax(2);
  private static final Duration BACKOFF_MAX = Duration.ofMinutes(5);

  @TempDir Path directory;
  private Rig rig;
  private final Set<TxId> ended = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void open() {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** The failures that are injected into the read of a transaction. */
  enum Failure {
    BROKEN_CODE(() -> new IllegalStateException("a bad cell")),
    NO_ANSWER(() -> new LogUnavailableException("statement timed out")),
    ERROR(() -> new OutOfMemoryError("Java heap space"));

    private final Supplier<Throwable> thrown;

    Failure(Supplier<Throwable> thrown) {
      this.thrown = thrown;
    }
  }

  private void writeUnfinished(String... ids) throws Exception {
    Epoch before = rig.log.acquire("before", Duration.ofSeconds(10));
    for (String id : ids) {
      LogRecord begin = Relay.of(ref -> Relay.ok()).enlist(tx(id), input("1"), rig.log.now());
      rig.log.append(before, List.of(begin));
      rig.advance(Duration.ofMillis(1));
    }
  }

  private Relay counting(CountDownLatch resumed) {
    return Relay.of(ref -> {
      ended.add(ref.tx());
      resumed.countDown();
      return Relay.ok();
    });
  }

  private void awaitEnd(TxId tx) {
    await().until(() -> rig.log.read(tx).getLast().kind() == LogRecord.Kind.END);
  }

  @ParameterizedTest
  @EnumSource
  void an_unreadable_transaction_blocks_no_others_and_resumes_once_it_is_readable(Failure failure)
      throws Exception {
    writeUnfinished("sick", "b", "c", "d");
    rig.log.unreadable(tx("sick"), failure.thrown);
    CountDownLatch others = new CountDownLatch(3);
    List<CoordinatorState> states = new CopyOnWriteArrayList<>();
    RuntimeConfig watched = CONFIG.withListener(states::add);
    try (TransactionRuntime runtime = rig.open(watched, counting(others))) {
      await(others);
      await().until(() -> attempts(runtime) > 0);
      assertThat(ended).containsExactlyInAnyOrder(tx("b"), tx("c"), tx("d"));
      assertThat(rig.log.reads).containsEntry(tx("sick"), 1);
      SetAsideTransaction quarantined = runtime.operator().setAside(null, 10).getFirst();
      assertThat(quarantined.tx()).isEqualTo(tx("sick"));
      assertThat(quarantined.why()).contains(failure.thrown.get().getMessage());
      assertThat(quarantined.attempts()).isEqualTo(1);

      rig.advance(Duration.ofSeconds(1));
      await().until(() -> attempts(runtime) == 2);
      rig.log.heal(tx("sick"));
      rig.advance(BACKOFF_MAX);
      awaitEnd(tx("sick"));
      assertThat(get(start(runtime, "sick", "1"))).isInstanceOf(Outcome.Done.class);
      assertThat(runtime.operator().setAside(null, 10)).isEmpty();
      assertThat(states).as("one unreadable transaction is not a log outage").isEmpty();
    }
  }

  @Test
  void transactions_skipped_during_an_outage_resume_when_the_log_recovers() throws Exception {
    writeUnfinished("a", "b");
    rig.log.unreadable(
        tx("a"),
        () -> {
          rig.log.unavailable(true);
          return new LogUnavailableException("no route to host");
        });
    CountDownLatch resumed = new CountDownLatch(2);
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(resumed))) {
      await().until(() -> runtime.state().status() == CoordinatorState.Status.LOG_AWAY);
      await().until(() -> attempts(runtime) > 0);
      assertThat(attempts(runtime)).isEqualTo(1);
      assertThat(runtime.operator().setAside(null, 10))
          .as("recovery stops loading transactions during an outage")
          .extracting(SetAsideTransaction::tx)
          .containsExactly(tx("a"));
      rig.log.heal(tx("a"));
      rig.log.unavailable(false);
      await(resumed); // Simulated time has not advanced, so no backoff timer caused this.
    }
  }

  @Test
  void a_failed_reload_after_an_outage_is_retried() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          callStarted.countDown();
          await(go);
          return Relay.ok();
        });
    try (TransactionRuntime runtime = rig.open(CONFIG, relay)) {
      var answer = start(runtime, "a", "2");
      await(callStarted);
      AtomicBoolean once = new AtomicBoolean();
      rig.log.unreadable(tx("a"), () -> new IllegalStateException("a bad cell"));
      rig.log.plan(records ->
          once.compareAndSet(false, true) ? FaultyLog.Fault.UNAVAILABLE : FaultyLog.Fault.NONE);
      go.countDown();
      assertThat(get(answer)).isInstanceOf(Outcome.Pending.class);
      await().until(() -> attempts(runtime) == 1);
      rig.log.heal(tx("a"));
      rig.advance(BACKOFF_MAX);
      awaitEnd(tx("a"));
    }
  }

  @Test
  void repeated_load_failures_are_retried_with_exponential_backoff() throws Exception {
    writeUnfinished("sick");
    rig.log.unreadable(tx("sick"), () -> new IllegalStateException("a bad cell"));
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(new CountDownLatch(0)))) {
      for (int attempt = 1; attempt <= 12; attempt++) {
        int reached = attempt;
        await().until(() -> attempts(runtime) >= reached);
        Duration pause = Quarantine.RETRY.pauseAfter(attempt, tx("sick").hashCode());
        rig.advance(pause.minusNanos(1));
        awaitMorePolls();
        assertThat(attempts(runtime)).as("no retry before the backoff ends").isEqualTo(attempt);
        rig.advance(Duration.ofNanos(1));
      }
      assertThat(Quarantine.RETRY.pauseAfter(12, 7)).isLessThanOrEqualTo(Duration.ofMinutes(5));
    }
  }

  private static int attempts(TransactionRuntime runtime) {
    List<SetAsideTransaction> quarantined = runtime.operator().setAside(null, 1);
    return quarantined.isEmpty() ? 0 : quarantined.getFirst().attempts();
  }

  private void awaitMorePolls() {
    int polls = rig.log.polls.get();
    await().until(() -> rig.log.polls.get() >= polls + 3);
  }

  @Test
  void an_error_in_a_running_transaction_quarantines_it_temporarily() throws Exception {
    AtomicInteger appends = new AtomicInteger();
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(new CountDownLatch(0)))) {
      rig.log.plan(records -> {
        if (appends.incrementAndGet() == 2) {
          throw new OutOfMemoryError("Java heap space");
        }
        return FaultyLog.Fault.NONE;
      });
      Outcome<byte[]> outcome = get(start(runtime, "a", "1"));
      assertThat(outcome)
          .isInstanceOfSatisfying(
              Outcome.Parked.class, parked -> assertThat(parked.why()).contains("Java heap space"));
      assertThat(runtime.operator().show(tx("a")).orElseThrow().setAside())
          .contains("Java heap space");
      assertThat(rig.log.read(tx("a"))).hasSize(1);
      rig.advance(BACKOFF_MAX);
      awaitEnd(tx("a"));
      assertThat(get(start(runtime, "a", "1"))).isInstanceOf(Outcome.Done.class);
      assertThat(runtime.operator().show(tx("a")).orElseThrow().setAside()).isNull();
    }
  }

  @Test
  void the_recovery_loop_survives_exceptions_and_errors() throws Exception {
    writeUnfinished("a");
    AtomicInteger failures = new AtomicInteger();
    rig.log.pollsFail(() ->
        switch (failures.incrementAndGet()) {
          case 1 -> new StackOverflowError("deep");
          case 2 -> new IllegalStateException("odd");
          default -> null;
        });
    CountDownLatch resumed = new CountDownLatch(1);
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(resumed))) {
      await(resumed);
      assertThat(failures).hasValueGreaterThan(2);
    }
  }

  @Test
  void quarantined_transactions_are_listed_in_pages() throws Exception {
    String[] ids = {"s1", "s2", "s3", "s4", "s5"};
    writeUnfinished(ids);
    for (String id : ids) {
      rig.log.unreadable(tx(id), () -> new IllegalStateException("a bad cell"));
    }
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(new CountDownLatch(0)))) {
      Operator operator = runtime.operator();
      await().until(() -> operator.setAside(null, 10).size() == 5);
      assertThat(operator.setAside(null, 2))
          .extracting(SetAsideTransaction::tx)
          .containsExactly(tx("s1"), tx("s2"));
      assertThat(operator.setAside(tx("s4"), 2))
          .extracting(SetAsideTransaction::tx)
          .containsExactly(tx("s5"));
      for (int wrong : new int[] {0, Operator.LIMIT_MAX + 1}) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> operator.setAside(null, wrong))
            .withMessage("limit: %d (expected: 1..10000)", wrong);
      }
    }
  }

  @Test
  void a_resolution_fails_during_an_outage_and_can_be_repeated() throws Exception {
    try (TransactionRuntime runtime =
        rig.open(
            new Relay("relay", 1, Duration.ofHours(1), ref -> new Verdict.Unknown("timeout")))) {
      get(start(runtime, "a", "1"));
      rig.log.plan(records -> FaultyLog.Fault.UNAVAILABLE);
      Resolution again = new Resolution("leg-0", Resolution.Action.RETRY, "ann", "ticket 88");
      CompletableFuture<?> asked =
          CompletableFuture.runAsync(
              () -> runtime.operator().resolve(tx("a"), again), Thread::startVirtualThread);
      assertThatThrownBy(() -> get(asked)).hasCauseInstanceOf(LogUnavailableException.class);
      rig.log.plan(records -> FaultyLog.Fault.NONE);
      runtime.operator().resolve(tx("a"), again);
    }
  }

  @Test
  void a_request_that_is_repeated_from_its_failure_handler_succeeds() throws Exception {
    try (TransactionRuntime runtime =
        rig.open(
            new Relay("relay", 1, Duration.ofHours(1), ref -> new Verdict.Unknown("timeout")))) {
      get(start(runtime, "a", "1"));
      CountDownLatch waiting = new CountDownLatch(1);
      rig.log.plan(records -> {
        await(waiting);
        return FaultyLog.Fault.UNAVAILABLE;
      });
      // The handler runs on the transaction's thread, before that has finished handling the
      // failure.
      CompletableFuture<Standing> second =
          runtime
              .cancel(tx("a"), "once")
              .handle((standing, unavailable) -> {
                assertThat(unavailable).isInstanceOf(LogUnavailableException.class);
                rig.log.plan(records -> FaultyLog.Fault.NONE);
                return runtime.cancel(tx("a"), "twice");
              })
              .thenCompose(asked -> asked);
      waiting.countDown();
      assertThat(get(second).outcome()).isInstanceOf(Outcome.Undone.class);
    }
  }

  @Test
  void a_failed_background_load_does_not_answer_a_start_that_is_still_being_checked()
      throws Exception {
    writeUnfinished("sick");
    CountDownLatch loading = new CountDownLatch(1);
    CountDownLatch starting = new CountDownLatch(1);
    CountDownLatch skipped = new CountDownLatch(1);
    rig.log.unreadable(
        tx("sick"),
        () -> {
          if (loading.getCount() > 0) {
            loading.countDown();
            await(starting);
            return new IllegalStateException("unreadable");
          }
          await(skipped);
          return null;
        });
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(new CountDownLatch(1)))) {
      await(loading);
      var outcome = start(runtime, "sick", "1");
      starting.countDown();
      await().until(() -> !runtime.operator().setAside(null, 10).isEmpty());
      skipped.countDown();
      assertThat(get(outcome)).isInstanceOf(Outcome.Done.class);
    }
  }

  @ParameterizedTest
  @EnumSource
  void a_start_that_follows_a_failed_load_resumes_the_transaction_and_lifts_its_quarantine(
      Failure failure) throws Exception {
    writeUnfinished("a");
    CountDownLatch loading = new CountDownLatch(1);
    CountDownLatch queued = new CountDownLatch(1);
    CountDownLatch finish = new CountDownLatch(1);
    rig.log.unreadable(
        tx("a"),
        () -> {
          rig.log.heal(tx("a"));
          loading.countDown();
          await(queued);
          return failure.thrown.get();
        });
    Relay relay =
        Relay.of(ref -> {
          await(finish);
          return Relay.ok();
        });
    try (TransactionRuntime runtime = rig.open(CONFIG, relay)) {
      await(loading);
      var outcome = start(runtime, "a", "1");
      queued.countDown();
      // This start is rejected by a later job, so the load and the first start have finished.
      assertThatThrownBy(() -> get(start(runtime, "a", "2")))
          .hasCauseInstanceOf(ReusedIdException.class);
      rig.log.unavailable(true);
      rig.advance(Duration.ofSeconds(1));
      try {
        await().until(() -> attempts(runtime) == 0);
        awaitMorePolls();
        assertThat(outcome).isNotDone();
      } finally {
        rig.log.unavailable(false);
        finish.countDown();
      }
      assertThat(get(outcome)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_retry_that_coincides_with_a_rejected_start_is_not_lost() throws Exception {
    writeUnfinished("sick");
    rig.log.unreadable(tx("sick"), Failure.BROKEN_CODE.thrown);
    try (TransactionRuntime runtime = rig.open(CONFIG, counting(new CountDownLatch(0)))) {
      await().until(() -> attempts(runtime) == 1);
      rig.log.heal(tx("sick"));
      CountDownLatch starting = new CountDownLatch(1);
      CountDownLatch retried = new CountDownLatch(1);
      rig.log.afterNextRead.set(() -> {
        starting.countDown();
        await(retried);
      });
      var rejected = start(runtime, "sick", "2");
      await(starting);

      rig.advance(BACKOFF_MAX);

      awaitMorePolls();
      retried.countDown();
      assertThatThrownBy(() -> get(rejected)).hasCauseInstanceOf(ReusedIdException.class);
      awaitEnd(tx("sick"));
    }
  }

  @Test
  void a_transaction_that_resumes_into_a_long_wait_leaves_the_quarantine() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    Relay relay =
        Relay.of(ref -> calls.incrementAndGet() == 1 ? new Verdict.Unknown("timeout") : Relay.ok());
    try (TransactionRuntime runtime = rig.open(CONFIG, relay)) {
      var unused = start(runtime, "a", "1");
      await().until(() -> rig.log.read(tx("a")).size() == 2);
    }
    rig.reopenLog();
    rig.log.unreadable(tx("a"), Failure.BROKEN_CODE.thrown);
    try (TransactionRuntime runtime = rig.open(CONFIG, relay)) {
      runtime.engine().ownership().retryLater(tx("a"));
      await().until(() -> attempts(runtime) == 1);
      rig.log.heal(tx("a"));
      rig.advance(Relay.BACKOFF.dividedBy(2));
      await().until(() -> attempts(runtime) == 0);
      rig.advanceUntil(Relay.BACKOFF, () -> calls.get() == 2);
      awaitEnd(tx("a"));
    }
  }

  @Test
  void skipped_transactions_do_not_count_against_live_max() throws Exception {
    writeUnfinished("s1", "s2");
    rig.log.unreadable(tx("s1"), Failure.BROKEN_CODE.thrown);
    rig.log.unreadable(tx("s2"), Failure.BROKEN_CODE.thrown);
    try (TransactionRuntime runtime =
        rig.open(CONFIG.withLiveMax(1), counting(new CountDownLatch(0)))) {
      await().until(() -> runtime.operator().setAside(null, 10).size() == 2);
      await().until(() -> runtime.engine().freeCapacity() == 1);
      assertThat(get(start(runtime, "a", "1"))).isInstanceOf(Outcome.Done.class);
    }
  }
}
