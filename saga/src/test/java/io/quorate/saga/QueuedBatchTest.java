package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.testsupport.Scaled;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A batch of external calls behind {@code atMost(4)}, on real threads. */
@Tag("repeat")
@Tag("scaled")
final class QueuedBatchTest extends Running {
  private static final int SLOTS = 4;
  private static final int BILLS = Scaled.count(40, 1_000);
  private static final ExternalApi KEYLESS = ExternalApi.defaults().withOwnClient(true);
  private static final ExternalApi SETTLING =
      KEYLESS.withKeyLifetime(Duration.ofDays(1)).withSettling(true);

  private volatile Duration skipped = Duration.ZERO;
  private final TransactionLog log = new MemoryLog(() -> Instant.now().plus(skipped));
  private final List<String> charged = new CopyOnWriteArrayList<>();
  private final List<String> refunded = new CopyOnWriteArrayList<>();
  private final Semaphore responses = new Semaphore(0);
  private final Step<String, Void> charge =
      limited(
          steps
              .compensatable("pay", this::send, (call, bill) -> refunded.add(bill))
              .external(SETTLING));
  private final Step<String, Void> pivot =
      limited(steps.pivot("pay", this::send).external(KEYLESS));

  private static Step<String, Void> limited(Step<String, Void> step) {
    return step.timeout(Duration.ofHours(1)).atMost(SLOTS);
  }

  private void send(StepContext call, String bill) throws InterruptedException {
    charged.add(bill);
    responses.acquire();
  }

  private static TxId id(int bill) {
    return new TxId("bill/" + bill);
  }

  private SagaCoordinator open(TransactionLog on, SagaDefinition<String> saga) throws Exception {
    return opened(SagaCoordinator.open(on, QUICK, saga));
  }

  /** Returns the log of a process that dies when a saga appends a record after {@code lastSeq}. */
  private TransactionLog dyingAfter(AtomicInteger lastSeq) {
    return DurableStartTest.observed(
        log,
        (method, arguments) -> {
          if (method.equals("append") && first(arguments).seq() > lastSeq.get()) {
            lastSeq.set(-1);
            throw new LogUnavailableException("killed");
          }
        });
  }

  private static List<CompletableFuture<? extends Outcome<?>>> start(
      SagaCoordinator sagas, SagaDefinition<String> saga, int from, int to) {
    return IntStream.range(from, to)
        .<CompletableFuture<? extends Outcome<?>>>mapToObj(i -> sagas.runAsync(saga, id(i), "" + i))
        .toList();
  }

  /** Leaves the first bills in flight, and all others queued. */
  private SagaCoordinator fill(TransactionLog on, SagaDefinition<String> saga) throws Exception {
    SagaCoordinator sagas = open(on, saga);
    start(sagas, saga, 0, SLOTS);
    await().until(() -> charged.size() == SLOTS);
    start(sagas, saga, SLOTS, BILLS);
    await().until(() -> IntStream.range(SLOTS, BILLS).allMatch(i -> log.read(id(i)).size() == 2));
    return sagas;
  }

  private List<Outcome<?>> finish(SagaCoordinator sagas, SagaDefinition<String> saga) {
    responses.release(2 * BILLS);
    return start(sagas, saga, 0, BILLS).stream().<Outcome<?>>map(CompletableFuture::join).toList();
  }

  @Test
  void a_cancellation_refunds_only_the_calls_in_flight() throws Exception {
    var saga = saga(1, charge);
    var sagas = fill(log, saga);

    for (int i = BILLS - 1; i >= 0; i--) {
      sagas.cancel(id(i), "wrong price").get();
    }

    assertThat(finish(sagas, saga)).hasOnlyElementsOfType(Outcome.Undone.class);
    assertThat(charged).containsOnly("0", "1", "2", "3");
    assertThat(refunded).containsExactlyInAnyOrder("0", "1", "2", "3");
  }

  @Test
  void no_waiting_call_is_sent_after_its_deadline() throws Exception {
    Duration deadline = Duration.ofHours(2);
    var saga =
        SagaDefinition.named("order", 1, String.class).then(charge).deadline(deadline).build();
    var sagas = fill(log, saga);

    skipped = deadline;

    assertThat(finish(sagas, saga)).hasOnlyElementsOfType(Outcome.Undone.class);
    assertThat(charged).containsExactlyInAnyOrder("0", "1", "2", "3");
    assertThat(refunded).containsExactlyInAnyOrderElementsOf(charged);
  }

  @Test
  void the_refusal_of_a_parallel_step_ends_the_wait() throws Exception {
    var refuses = new CountDownLatch(1);
    var stock =
        steps.compensatable(
            "stock",
            (call, bill) -> {
              refuses.await();
              throw new Refusal("sold out");
            },
            (call, bill) -> {});
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .allOf(charge, stock.timeout(Duration.ofHours(1)))
            .build();
    var sagas = fill(log, saga);

    refuses.countDown();

    assertThat(start(sagas, saga, SLOTS, BILLS))
        .allMatch(bill -> bill.join() instanceof Outcome.Undone);
    assertThat(charged).hasSize(SLOTS);
  }

  @Test
  void each_of_three_restarts_parks_only_the_calls_that_it_interrupts() throws Exception {
    var saga = saga(1, pivot);
    var sagas = fill(log, saga);

    for (int restart = 1; restart <= 3; restart++) {
      sagas.close();
      sagas = open(log, saga);
      start(sagas, saga, 0, BILLS);
      int sent = SLOTS * (restart + 1);
      await().until(() -> charged.size() == sent);
    }

    assertParksFirst(3 * SLOTS, finish(sagas, saga));
  }

  @Test
  void a_kill_parks_only_the_calls_in_flight() throws Exception {
    var saga = saga(1, pivot);
    var lastSeq = new AtomicInteger(Integer.MAX_VALUE);
    var killed = fill(dyingAfter(lastSeq), saga);

    lastSeq.set(-1);
    killed.close();

    assertParksFirst(SLOTS, finish(open(log, saga), saga));
  }

  private void assertParksFirst(int count, List<Outcome<?>> outcomes) {
    assertThat(charged).hasSize(BILLS).doesNotHaveDuplicates();
    for (int i = 0; i < BILLS; i++) {
      assertThat(outcomes.get(Integer.parseInt(charged.get(i))))
          .isInstanceOf(i < count ? Outcome.Parked.class : Outcome.Done.class);
    }
  }

  @Test
  void a_call_whose_mark_cannot_be_written_still_waits_for_its_turn() throws Exception {
    var saga = saga(1, pivot);
    var lostMarks = new AtomicInteger();
    var sagas =
        open(
            DurableStartTest.observed(
                log,
                (method, arguments) -> {
                  if (method.equals("append") && first(arguments).kind() == LogRecord.Kind.STEP) {
                    lostMarks.incrementAndGet();
                    throw new LogUnavailableException("connection lost");
                  }
                }),
            saga);
    start(sagas, saga, 0, BILLS);
    await().until(() -> lostMarks.get() == BILLS - SLOTS);

    assertParksFirst(0, finish(sagas, saga));
  }

  private static LogRecord first(Object[] appendArguments) {
    return (LogRecord) ((List<?>) appendArguments[1]).getFirst();
  }

  /** The records are the start, the mark, the end of the mark, and the result. */
  @ParameterizedTest
  @CsvSource({"0, 1, Parked", "1, 1, Done", "2, 1, Parked", "3, 1, Done"})
  void a_crash_after_any_append_never_repeats_a_keyless_call(int lastSeq, int sent, String expected)
      throws Exception {
    var saga = saga(1, pivot);
    start(open(new MemoryLog(Instant::now), saga), saga, 0, SLOTS); // The slots belong to the step.
    await().until(() -> charged.size() == SLOTS);
    var written = new AtomicInteger(lastSeq);
    var killed = open(dyingAfter(written), saga);
    var first = killed.runAsync(saga, ID, "last");
    await().until(() -> written.get() < 0 || log.read(ID).size() == 2);
    responses.release(2 * SLOTS);
    first.get();
    killed.close();

    Outcome<?> outcome = open(log, saga).run(saga, ID, "last");

    assertThat(outcome.getClass().getSimpleName()).isEqualTo(expected);
    assertThat(charged).hasSize(SLOTS + sent);
  }
}
