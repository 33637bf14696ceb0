package io.quorate.core.tx.runtime;

import static io.quorate.core.tx.runtime.Rig.await;
import static io.quorate.core.tx.runtime.Rig.get;
import static io.quorate.core.tx.runtime.Rig.input;
import static io.quorate.core.tx.runtime.Rig.start;
import static io.quorate.core.tx.runtime.Rig.tx;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.engine.LogWriter;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.SequenceConflictException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the runtime under log outages, indeterminate appends, fencing and shutdown. */
@Tag("repeat")
class LogLossTest {
  @TempDir Path directory;
  private Rig rig;
  private final ConcurrentLinkedQueue<String> called = new ConcurrentLinkedQueue<>();

  @BeforeEach
  void open() {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private Relay succeeding() {
    return Relay.of(ref -> {
      called.add(ref.branch());
      return Relay.ok();
    });
  }

  @Test
  void an_indeterminate_append_is_read_back_and_written_exactly_once() throws Exception {
    List<FaultyLog.Fault> faults =
        List.of(FaultyLog.Fault.LOST_ANSWER, FaultyLog.Fault.LOST_RECORDS);
    try (TransactionRuntime runtime = rig.open(succeeding())) {
      for (FaultyLog.Fault fault : faults) {
        for (int at = 0; at < 4; at++) {
          called.clear();
          int seq = at;
          AtomicBoolean once = new AtomicBoolean();
          rig.log.plan(records ->
              records.getFirst().seq() == seq && once.compareAndSet(false, true)
                  ? fault
                  : FaultyLog.Fault.NONE);
          String id = fault + "-" + at;
          assertThat(get(start(runtime, id, "3"))).isInstanceOf(Outcome.Done.class);
          assertThat(once).isTrue();
          assertThat(called).containsExactly("leg-0", "leg-1", "leg-2");
          assertThat(rig.log.read(tx(id))).hasSize(4);
        }
      }
    }
  }

  @Test
  void callers_get_pending_during_an_outage_and_the_transaction_resumes_afterwards()
      throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          called.add(ref.branch() + "#" + ref.attempt());
          callStarted.countDown();
          await(go);
          return Relay.ok();
        });
    try (TransactionRuntime runtime = rig.open(relay)) {
      var result = start(runtime, "a", "2");
      await(callStarted);
      rig.log.unavailable(true);
      go.countDown();
      assertThat(get(result)).isInstanceOf(Outcome.Pending.class);
      int refused = rig.log.refusals.get();
      await("further polls of the log").until(() -> rig.log.refusals.get() >= refused + 3);
      rig.log.unavailable(false);
      assertThat(get(start(runtime, "a", "2"))).isInstanceOf(Outcome.Done.class);
      assertThat(rig.log.read(tx("a"))).hasSize(3);
    }
  }

  @Test
  void a_cancellation_fails_if_the_log_is_unavailable_or_the_coordinator_is_fenced()
      throws Exception {
    CountDownLatch callStarted = new CountDownLatch(2);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          callStarted.countDown();
          await(go);
          return Relay.ok();
        });
    try (TransactionRuntime runtime = rig.open(relay)) {
      var a = start(runtime, "a", "1");
      var b = start(runtime, "b", "1");
      await(callStarted);
      rig.log.plan(records -> FaultyLog.Fault.UNAVAILABLE);
      assertThatThrownBy(() -> get(runtime.cancel(tx("a"), "why not")))
          .cause()
          .isInstanceOf(LogUnavailableException.class);
      assertThat(get(a)).isInstanceOf(Outcome.Pending.class);
      rig.log.plan(records -> FaultyLog.Fault.FENCED);
      assertThatThrownBy(() -> get(runtime.cancel(tx("b"), "why not")))
          .cause()
          .isInstanceOf(CoordinatorStoppedException.class);
      assertThat(get(b)).isInstanceOf(Outcome.Pending.class);
      go.countDown();
    }
  }

  @Test
  void a_fenced_runtime_stops_returns_pending_and_interrupts_its_calls() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(2);
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          callStarted.countDown();
          if (ref.tx().equals(tx("trigger"))) {
            await(go);
            return Relay.ok();
          }
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException wanted) {
            interrupted.countDown();
          }
          return Relay.ok();
        });
    TransactionRuntime runtime = rig.open(relay);
    var trigger = start(runtime, "trigger", "1");
    var other = start(runtime, "other", "1");
    await(callStarted);
    rig.log.acquire("somebody-else", Duration.ofSeconds(10));
    go.countDown();
    assertThat(get(trigger)).isInstanceOf(Outcome.Pending.class);
    assertThat(get(other)).isInstanceOf(Outcome.Pending.class);
    await(interrupted);
    assertThatThrownBy(() -> start(runtime, "new", "1"))
        .isInstanceOf(CoordinatorStoppedException.class)
        .hasMessageContaining("taken over");
    assertThatThrownBy(() -> runtime.cancel(tx("other"), "x"))
        .isInstanceOf(CoordinatorStoppedException.class);
    runtime.close();
    assertThat(rig.log.read(tx("trigger"))).hasSize(1);
    assertThat(rig.log.read(tx("other"))).hasSize(1);
  }

  @Test
  void a_failed_renewal_is_retried_but_a_fenced_one_stops_the_runtime() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    Relay stuck =
        Relay.of(ref -> {
          callStarted.countDown();
          await(new CountDownLatch(1));
          return Relay.ok();
        });
    RuntimeConfig config =
        Rig.QUICK.withLease(Duration.ofSeconds(1)).withPollInterval(Duration.ofMinutes(1));
    TransactionRuntime runtime = rig.open(config, stuck);
    var result = start(runtime, "a", "1");
    await(callStarted);
    rig.log.unavailable(true);
    rig.advanceUntil(Duration.ofSeconds(3), () -> rig.log.renewals.get() >= 3);
    rig.log.unavailable(false);
    assertThat(result).isNotDone();
    rig.log.fenceAll();
    rig.advanceUntil(Duration.ofSeconds(3), runtime.engine().lifecycle()::isStopped);
    assertThat(get(result)).isInstanceOf(Outcome.Pending.class);
    runtime.close();
  }

  @Test
  void closing_rejects_new_work_and_records_the_results_of_calls_in_flight() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          callStarted.countDown();
          await(go);
          return Relay.ok();
        });
    TransactionRuntime runtime = rig.open(relay);
    var result = start(runtime, "a", "1");
    await(callStarted);
    Thread closer = Thread.startVirtualThread(runtime::close);
    await().until(() -> !runtime.engine().lifecycle().isRunning());
    assertThatThrownBy(() -> start(runtime, "b", "1"))
        .isInstanceOf(CoordinatorStoppedException.class);
    go.countDown();
    assertThat(get(result)).isInstanceOf(Outcome.Done.class);
    closer.join();
    runtime.close();
    assertThat(rig.log.read(tx("a"))).hasSize(2);
  }

  @Test
  void a_closed_runtime_starts_no_call_and_writes_nothing_more() throws Exception {
    int relays = 50;
    CountDownLatch callStarted = new CountDownLatch(relays);
    AtomicBoolean closed = new AtomicBoolean();
    AtomicInteger late = new AtomicInteger();
    // Counts distinct transactions rather than calls, so that all of them have started before
    // close.
    Set<TxId> seen = ConcurrentHashMap.newKeySet();
    Relay relay =
        Relay.of(ref -> {
          if (closed.get()) {
            late.incrementAndGet();
          }
          if (seen.add(ref.tx())) {
            callStarted.countDown();
          }
          return Relay.ok();
        });
    RuntimeConfig noCloseWait = Rig.QUICK.withCloseWait(Duration.ZERO);
    TransactionRuntime runtime = rig.open(noCloseWait, relay);
    List<CompletableFuture<Outcome<byte[]>>> results = new ArrayList<>();
    for (int i = 0; i < relays; i++) {
      results.add(start(runtime, "r-" + i, "100000"));
    }
    await(callStarted);
    runtime.close();
    closed.set(true);
    int appends = rig.log.appends.get();
    rig.reopenLog();
    assertThat(rig.log.appends).hasValue(0);
    assertThat(late).hasValue(0);
    for (CompletableFuture<Outcome<byte[]>> result : results) {
      assertThat(get(result)).isInstanceOf(Outcome.Pending.class);
    }
    assertThat(appends).isPositive();
    assertThat(rig.log.list(Set.of(io.quorate.core.tx.log.TxHead.Status.OPEN), null, 100))
        .hasSize(relays);
  }

  @Test
  void close_completes_on_an_interrupted_thread_and_preserves_the_interrupt() throws Exception {
    CountDownLatch callStarted = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    Relay relay =
        Relay.of(ref -> {
          callStarted.countDown();
          await(go);
          return Relay.ok();
        });
    TransactionRuntime runtime = rig.open(relay);
    var result = start(runtime, "a", "1");
    await(callStarted);
    AtomicBoolean kept = new AtomicBoolean();
    Thread closer =
        Thread.startVirtualThread(() -> {
          Thread.currentThread().interrupt();
          runtime.close();
          kept.set(Thread.interrupted());
        });
    await().until(() -> !runtime.engine().lifecycle().isRunning());
    assertThatThrownBy(() -> start(runtime, "b", "1"))
        .isInstanceOf(CoordinatorStoppedException.class);
    go.countDown();
    assertThat(get(result)).isInstanceOf(Outcome.Done.class);
    closer.join();
    assertThat(kept).isTrue();
  }

  @Test
  void an_append_that_cannot_be_read_back_stays_indeterminate() throws Exception {
    Epoch epoch = rig.log.acquire("rig", Duration.ofSeconds(10));
    LogWriter writer =
        new LogWriter(
            rig.log,
            Retry.exponential(Duration.ofMillis(1), Duration.ofMillis(1)).attempts(3),
            delay -> {});
    LogRecord begin = succeeding().enlist(tx("a"), input("1"), rig.log.now());
    rig.log.plan(records -> {
      rig.log.unavailable(true);
      return FaultyLog.Fault.LOST_ANSWER;
    });
    assertThatThrownBy(() -> writer.append(epoch, List.of(begin)))
        .isInstanceOf(IndeterminateException.class);
    rig.log.unavailable(false);
    assertThat(rig.log.read(tx("a"))).hasSize(1);
  }

  @Test
  void reading_back_a_different_record_is_a_sequence_conflict() throws Exception {
    Epoch epoch = rig.log.acquire("rig", Duration.ofSeconds(10));
    LogWriter writer = new LogWriter(rig.log, LogWriter.READ_BACK, delay -> {});
    LogRecord mine = succeeding().enlist(tx("a"), input("1"), rig.log.now());
    LogRecord theirs = succeeding().enlist(tx("a"), input("2"), rig.log.now());
    AtomicBoolean once = new AtomicBoolean();
    rig.log.plan(records -> {
      if (records.getFirst().equals(mine) && once.compareAndSet(false, true)) {
        try {
          rig.log.append(epoch, List.of(theirs));
        } catch (Exception impossible) {
          throw new AssertionError(impossible);
        }
        return FaultyLog.Fault.LOST_RECORDS;
      }
      return FaultyLog.Fault.NONE;
    });
    assertThatThrownBy(() -> writer.append(epoch, List.of(mine)))
        .isInstanceOf(SequenceConflictException.class);
    assertThat(rig.log.read(tx("a"))).containsExactly(theirs);
  }

  @Test
  void a_call_is_repeated_only_if_its_result_could_not_be_recorded() throws Exception {
    ConcurrentHashMap<String, Integer> calls = new ConcurrentHashMap<>();
    Relay relay =
        Relay.of(ref -> {
          calls.merge(ref.tx() + "/" + ref.branch(), 1, Integer::sum);
          return Relay.ok();
        });
    AtomicInteger failures = new AtomicInteger();
    rig.log.plan(records ->
        records.getFirst().seq() > 0 && failures.incrementAndGet() % 3 == 0
            ? FaultyLog.Fault.UNAVAILABLE
            : FaultyLog.Fault.NONE);
    try (TransactionRuntime runtime = rig.open(relay)) {
      for (int i = 0; i < 30; i++) {
        String id = "a-" + i;
        Outcome<byte[]> outcome =
            await()
                .until(
                    () -> get(start(runtime, id, "3")),
                    known -> !(known instanceof Outcome.Pending));
        assertThat(outcome).isInstanceOf(Outcome.Done.class);
        assertThat(rig.log.read(tx(id))).hasSize(4);
      }
    }
    int extra = calls.values().stream().mapToInt(n -> n - 1).sum();
    assertThat(extra)
        .as("a leg is repeated only where its record was lost")
        .isBetween(1, failures.get() / 3);
  }

  @Test
  void reading_back_an_identical_record_of_a_successor_is_a_sequence_conflict() throws Exception {
    Epoch replaced = rig.log.acquire("rig", Duration.ofSeconds(10));
    List<LogRecord> records = List.of(succeeding().enlist(tx("a"), input("1"), rig.log.now()));
    rig.log.append(rig.log.acquire("rig", Duration.ofSeconds(10)), records);
    rig.log.plan(any -> FaultyLog.Fault.LOST_RECORDS);
    LogWriter writer = new LogWriter(rig.log, LogWriter.READ_BACK, delay -> {});

    assertThatThrownBy(() -> writer.append(replaced, records))
        .isInstanceOf(SequenceConflictException.class);
  }
}
