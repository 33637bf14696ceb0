package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long calls, bursts, busy processors, and callers that stop waiting. */
@Tag("integration")
class LoadTest extends Running {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Semaphore called = new Semaphore(0);
  private final Step<String, Void> endless =
      steps
          .compensatable(
              "print",
              (c, order) -> {
                called.release();
                new CountDownLatch(1).await();
              },
              (c, order) -> {})
          .timeout(Duration.ofHours(1));
  private final SagaDefinition<String> report = saga(1, endless);

  @Test
  void long_calls_release_their_recovery_slots() throws Exception {
    try (SagaCoordinator first = open(report)) {
      for (int i = 0; i < 3; i++) {
        first.run(report, new TxId("report/" + i), "year", Duration.ZERO);
      }
      called.acquire(3);
    }
    opened(SagaCoordinator.open(log(), QUICK.withRecoveriesMax(1), report));
    assertThat(called.tryAcquire(3, TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void cancel_and_deadline_interrupt_the_running_call() throws Exception {
    var hurried =
        SagaDefinition.named("hurried", 1, String.class)
            .then(endless)
            .deadline(Duration.ofMillis(200))
            .build();
    SagaCoordinator sagas = open(report, hurried);
    sagas.run(report, ID, "year", Duration.ZERO);
    called.acquire();
    sagas.cancel(ID, "customer left").get();
    assertThat(sagas.run(report, ID, "year", TIMEOUT)).isInstanceOf(Outcome.Undone.class);
    assertThat(sagas.run(hurried, new TxId("late"), "year", TIMEOUT))
        .isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void a_caller_that_stops_waiting_gets_the_current_step_and_is_not_retained() throws Exception {
    SagaCoordinator sagas = open(report);
    sagas.run(report, ID, "year", Duration.ZERO);
    called.acquire();
    assertThat(sagas.run(report, ID, "year", Duration.ZERO))
        .isEqualTo(new Outcome.Pending<>(ID, Outcome.Direction.UNDECIDED, List.of("print")));
    WeakReference<?> kept = cancelled(sagas.runAsync(report, ID, "year"));
    System.gc();
    assertThat(kept.refersTo(null)).isTrue();
  }

  private static WeakReference<?> cancelled(CompletableFuture<?> answer) {
    answer.cancel(false);
    return new WeakReference<>(answer);
  }

  /** The first call holds its slot for longer than the timeout of the call that waits for it. */
  @Test
  void at_most_limits_concurrent_calls_and_queueing_does_not_count_toward_the_timeout()
      throws Exception {
    Semaphore proceed = new Semaphore(0);
    var saga =
        saga(
            1,
            steps
                .pivot(
                    "pay",
                    (c, order) -> {
                      called.release();
                      if (order.equals("slow")) {
                        proceed.acquireUninterruptibly();
                      }
                    })
                .atMost(1)
                .timeout(Duration.ofMillis(200))
                .retry(Retry.never()));
    SagaCoordinator sagas = open(saga);
    var slow = sagas.runAsync(saga, ID, "slow");
    called.acquire();
    var waiting = sagas.runAsync(saga, new TxId("next"), "quick");
    assertThat(slow.get()).isInstanceOf(Outcome.Parked.class);
    assertThat(called.availablePermits()).isZero();
    proceed.release();
    assertThat(waiting.get()).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void the_lease_is_renewed_while_all_carrier_threads_are_busy() throws Exception {
    opened(SagaCoordinator.open(log(), QUICK.withLease(Duration.ofSeconds(1)), report));
    AtomicBoolean busy = new AtomicBoolean(true);

    try (Connection own = database.getConnection();
        var enough = own.prepareStatement("select 1 from tx_epoch where renewals > 3")) {
      for (int i = 0; i < 4 * Runtime.getRuntime().availableProcessors(); i++) {
        Thread.startVirtualThread(() -> {
          while (busy.get()) {
            Thread.onSpinWait();
          }
        });
      }
      await().pollInterval(Duration.ofMillis(10)).until(() -> enough.executeQuery().next());
    } finally {
      busy.set(false);
    }
  }
}
