package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.await;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.input;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.core.tx.runtime.Rig.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogRecord.Force;
import io.quorate.core.tx.log.LogRecord.Kind;
import io.quorate.core.tx.log.TxHead;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that unfinished and due transactions are loaded from the log and resumed. */
@Tag("repeat")
class RecoveryLoopTest {
  @TempDir Path directory;
  private Rig rig;

  @BeforeEach
  void open() {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private static LogRecord lazyBegin(String id, byte[] body) {
    return new LogRecord(tx(id), 0, Kind.BEGIN, Force.LAZY, null, Set.of(), body);
  }

  private static Relay signalling(Set<TxId> ended, CountDownLatch latch) {
    return Relay.of(ref -> {
      if (ended.add(ref.tx())) {
        latch.countDown();
      }
      return Relay.ok();
    });
  }

  @Test
  void the_next_runtime_finishes_an_unfinished_transaction() throws Exception {
    CountDownLatch inFlight = new CountDownLatch(1);
    Relay stuck =
        Relay.of(ref -> {
          if (ref.branch().equals("leg-0")) {
            return Relay.ok();
          }
          inFlight.countDown();
          await(new CountDownLatch(1));
          return Relay.ok();
        });
    TransactionRuntime first = rig.open(Rig.QUICK.withCloseWait(Duration.ZERO), stuck);
    var result = start(first, "a", "3");
    await(inFlight);
    first.close();
    assertThat(get(result)).isInstanceOf(Outcome.Pending.class);

    rig.reopenLog();
    ConcurrentHashMap<String, Integer> calls = new ConcurrentHashMap<>();
    Relay succeeding =
        Relay.of(ref -> {
          calls.merge(ref.branch(), 1, Integer::sum);
          return Relay.ok();
        });
    try (TransactionRuntime second = rig.open(succeeding)) {
      assertThat(get(start(second, "a", "3"))).isInstanceOf(Outcome.Done.class);
      assertThat(calls).as("completed steps are not repeated").containsOnlyKeys("leg-1", "leg-2");
    }
  }

  @Test
  void a_large_backlog_is_recovered_with_bounded_concurrency_despite_unreadable_entries()
      throws Exception {
    int open = 10_000;
    int recoveriesMax = 16;
    Epoch before = rig.log.acquire("rig", Duration.ofSeconds(10));
    Relay writer = Relay.of(ref -> Relay.ok());
    for (int i = 0; i < 150; i++) {
      // The unreadable transactions are the oldest, so every poll returns them first.
      byte[] body =
          switch (i % 3) {
            case 0 -> writer.enlist(tx("x"), input("not a number"), rig.log.now()).body();
            case 1 ->
                new Relay("gone", 1, Duration.ofHours(1), ref -> Relay.ok())
                    .enlist(tx("x"), input("1"), rig.log.now())
                    .body();
            default -> new byte[] {-7, 1, 2};
          };
      rig.log.append(before, List.of(lazyBegin("poisoned-" + i, body)));
    }
    rig.advance(Duration.ofMillis(1));
    byte[] body = writer.enlist(tx("x"), input("2"), rig.log.now()).body();
    for (int i = 0; i < open; i++) {
      rig.log.append(before, List.of(lazyBegin("open-" + i, body)));
    }

    AtomicInteger inFlight = new AtomicInteger();
    AtomicInteger inFlightMax = new AtomicInteger();
    CountDownLatch lastLegs = new CountDownLatch(open);
    CountDownLatch firstTwoCalls = new CountDownLatch(2);
    Relay counting =
        Relay.of(ref -> {
          inFlightMax.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
          firstTwoCalls.countDown();
          await(firstTwoCalls);
          LockSupport.parkNanos(1); // Yields, so that a violation of the limit would show.
          inFlight.decrementAndGet();
          if (ref.branch().equals("leg-1")) {
            lastLegs.countDown();
          }
          return Relay.ok();
        });
    RuntimeConfig config = Rig.QUICK.withRecoveriesMax(recoveriesMax);
    try (TransactionRuntime runtime = rig.open(config, counting)) {
      await(lastLegs);
      assertThat(inFlightMax.get()).as("peak concurrent calls").isBetween(2, recoveriesMax);
      assertThat(get(start(runtime, "open-9999", "2"))).isInstanceOf(Outcome.Done.class);
      for (int i = 0; i < 3; i++) {
        TxId poisoned = tx("poisoned-" + i);
        assertThatThrownBy(() -> get(runtime.cancel(poisoned, "try")))
            .cause()
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("cannot be loaded");
      }
      assertThat(runtime.operator().show(tx("poisoned-0")).orElseThrow().standing().outcome())
          .isInstanceOf(Outcome.Parked.class);
    }
    assertThat(rig.log.list(Set.of(TxHead.Status.OPEN), null, 1000)).hasSize(150);
  }

  @Test
  void a_transaction_resumes_once_its_definition_is_registered() throws Exception {
    Relay late = new Relay("late", 5, Duration.ofHours(1), ref -> Relay.ok());
    Epoch before = rig.log.acquire("rig", Duration.ofSeconds(10));
    rig.log.append(before, List.of(late.enlist(tx("a"), input("1"), rig.log.now())));
    try (TransactionRuntime runtime = rig.open(Relay.of(ref -> Relay.ok()))) {
      assertThat(get(start(runtime, "b", "1"))).isInstanceOf(Outcome.Done.class);
      assertThat(runtime.outcome(tx("a")).orElseThrow())
          .isInstanceOfSatisfying(
              Outcome.Pending.class,
              pending ->
                  assertThat(pending.waitingFor().toString())
                      .contains("late")
                      .contains("not registered"));
    }
    try (TransactionRuntime runtime = rig.open(late)) {
      assertThat(get(runtime.start(late.id(), tx("a"), input("1"))))
          .isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_transaction_in_a_long_backoff_is_evicted_and_reloaded_when_due() throws Exception {
    CountDownLatch first = new CountDownLatch(1);
    CountDownLatch second = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          if (ref.attempt() == 1) {
            first.countDown();
            return new Verdict.Unknown("busy");
          }
          second.countDown();
          return Relay.ok();
        });
    try (TransactionRuntime runtime = rig.open(relay)) {
      var result = start(runtime, "a", "1");
      await(first);
      await().until(() -> runtime.engine().entries().active() == 0);
      assertThat(rig.log.head(tx("a")).orElseThrow().due()).isNotNull();
      assertThat(result).isNotDone();
      rig.advance(Relay.BACKOFF);
      await(second);
      assertThat(get(result)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_transaction_that_backs_off_in_memory_is_woken_by_its_timer() throws Exception {
    CountDownLatch first = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          first.countDown();
          return ref.attempt() == 1 ? new Verdict.Unknown("busy") : Relay.ok();
        });
    RuntimeConfig noEviction =
        Rig.QUICK.withEvictAfter(Duration.ofHours(1)).withPollInterval(Duration.ofMinutes(1));
    try (TransactionRuntime runtime = rig.open(noEviction, relay)) {
      int before = rig.timers.waiting();
      var result = start(runtime, "a", "1");
      await(first);
      await().until(() -> rig.log.read(tx("a")).size() >= 2 && rig.timers.waiting() != before);
      rig.advance(Relay.BACKOFF);
      assertThat(get(result)).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_nudge_finds_a_start_that_was_written_outside_the_runtime() throws Exception {
    CountDownLatch done = new CountDownLatch(1);
    Set<TxId> ended = ConcurrentHashMap.newKeySet();
    Relay relay = signalling(ended, done);
    RuntimeConfig slow = Rig.QUICK.withPollInterval(Duration.ofMinutes(1));
    try (TransactionRuntime runtime = rig.open(slow, relay)) {
      rig.log.append(runtime.epoch(), List.of(relay.enlist(tx("a"), input("1"), rig.log.now())));
      runtime.nudge();
      await(done);
      assertThat(get(start(runtime, "a", "1"))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void running_transactions_do_not_hide_other_due_ones_from_the_poll() throws Exception {
    int busy = 40;
    CountDownLatch firstAttempts = new CountDownLatch(busy);
    CountDownLatch retries = new CountDownLatch(busy);
    CountDownLatch found = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          if (ref.tx().equals(tx("joined"))) {
            found.countDown();
            return Relay.ok();
          }
          if (ref.attempt() == 1) {
            firstAttempts.countDown();
            return new Verdict.Unknown("busy");
          }
          retries.countDown();
          await(go);
          return Relay.ok();
        });
    RuntimeConfig config = Rig.QUICK.withRecoveriesMax(1).withEvictAfter(Duration.ofHours(1));
    try (TransactionRuntime runtime = rig.open(config, relay)) {
      List<CompletableFuture<?>> results = new ArrayList<>();
      for (int i = 0; i < busy; i++) {
        results.add(start(runtime, "busy-" + i, "1"));
      }
      await(firstAttempts);
      for (int i = 0; i < busy; i++) {
        TxId id = tx("busy-" + i);
        await().until(() -> rig.log.read(id).size() >= 2);
      }
      // The retries start and block. The log still lists these transactions as due.
      rig.advanceUntil(Relay.BACKOFF, () -> retries.getCount() == 0);
      assertThat(rig.log.due(runtime.epoch(), 100)).hasSize(busy);
      rig.log.append(
          runtime.epoch(), List.of(relay.enlist(tx("joined"), input("1"), rig.log.now())));
      await(found);
      assertThat(results).noneMatch(CompletableFuture::isDone);
      go.countDown();
    }
  }
}
