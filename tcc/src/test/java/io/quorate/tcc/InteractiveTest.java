package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions whose reservations depend on each other. */
@Timeout(300)
@Tag("repeat")
class InteractiveTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TxId TRIP = new TxId("trip/1");

  private volatile InstantSource clock = InstantSource.system();
  private final SimTransactionLog log = SimTransactionLog.on(() -> clock.instant());
  private final FakeResource flights = FakeResource.named("flights", 200);
  private final FakeResource hotels = FakeResource.named("hotels", 90);
  private final FakeResource cars = FakeResource.named("cars", 30);
  private TccCoordinator tcc;

  @BeforeEach
  void open() throws Exception {
    RuntimeConfig impatient = RuntimeConfig.defaults().withCloseWait(Duration.ZERO);
    tcc =
        TccCoordinator.open(
            log,
            TccConfig.defaults().withRuntime(impatient),
            flights.participant(),
            hotels.participant(),
            cars.participant());
  }

  @AfterEach
  void close() {
    tcc.close();
  }

  private Outcome<Long> run(TccWork<Long> work) throws Exception {
    return tcc.run(TRIP, LONG, Codec.longs(), work);
  }

  private void assertNothingHeld() {
    assertThat(flights.held()).isEmpty();
    assertThat(hotels.held()).isEmpty();
    assertThat(cars.held()).isEmpty();
  }

  @Test
  void returning_confirms_sequential_and_concurrent_reservations() throws Exception {
    Outcome<Long> outcome =
        run(tx -> {
          long sum = tx.reserve(flights.participant(), "LIS");
          Reservation<Long> night = hotels.with("Avenida");
          Reservation<Long> car = cars.with("small");
          TccResults both = tx.reserveAll(night, car);
          CompletableFuture<Long> more = tx.reserveAsync(cars.with("large").as("second"));
          return sum + both.of(night) + both.of(car) + more.join();
        });
    assertThat(outcome).isEqualTo(new Outcome.Done<>(TRIP, 350L));
    assertThat(cars.confirmed()).containsExactly("trip/1#cars", "trip/1#second");
    assertThat(log.read(TRIP))
        .extracting(record -> record.kind().name())
        .containsExactly("BEGIN", "STEP", "STEP", "STEP", "DECIDE", "END");
    assertThat(tcc.outcome(TRIP).orElseThrow())
        .isInstanceOfSatisfying(
            Outcome.Done.class,
            done -> assertThat(((TccResults) done.value()).value(Codec.longs())).isEqualTo(350L));
  }

  @Test
  void throwing_cancels_the_reservations() throws Exception {
    Outcome<Long> outcome =
        run(tx -> {
          tx.reserve(flights.participant(), "LIS");
          throw new IOException("out of paper");
        });
    assertThat(outcome).isEqualTo(new Outcome.Undone<>(TRIP, "cancelled: java.io.IOException"));
    assertThat(flights.cancelled()).containsExactly("trip/1#flights");
    assertThatThrownBy(() ->
            tcc.run(
                new TxId("trip/2"),
                LONG,
                Codec.longs(),
                tx -> {
                  tx.reserve(flights.participant(), "LIS");
                  throw new StackOverflowError("deep");
                }))
        .isInstanceOf(StackOverflowError.class);
    assertThat(tcc.runAsync(new TxId("trip/3"), LONG, hotels.with("x")).get())
        .isInstanceOf(Outcome.Done.class);
  }

  @Test
  void a_refusal_cancels_the_transaction_even_if_the_code_catches_it() throws Exception {
    hotels.refuses(new Refusal("full"));
    AtomicReference<String> refusalReason = new AtomicReference<>();
    Outcome<Long> outcome =
        run(tx -> {
          tx.reserve(flights.participant(), "LIS");
          try {
            return tx.reserve(hotels.participant(), "Avenida");
          } catch (Refusal refusal) {
            refusalReason.set(refusal.reason());
            return 7L;
          }
        });
    assertThat(refusalReason).hasValue("hotels refused: full");
    assertThat(outcome).isEqualTo(new Outcome.Undone<>(TRIP, "hotels refused: full"));
    assertNothingHeld();
  }

  @Test
  void a_failed_scope_cancels_only_its_own_reservations() throws Exception {
    Outcome<Long> outcome =
        run(tx -> {
          long sum = tx.reserve(flights.participant(), "LIS");
          try {
            Long room =
                tx.scope(
                    "first-choice",
                    part -> {
                      part.reserve(hotels.participant(), "Avenida");
                      part.scope("deep", deep -> deep.reserve(cars.participant(), "small"));
                      throw new Refusal("no room with a view");
                    });
            sum += room;
          } catch (Refusal noView) {
            Long room = tx.scope("second-choice", p -> p.reserve(hotels.participant(), "Pensao"));
            sum += room;
          }
          return sum;
        });
    assertThat(outcome).isEqualTo(new Outcome.Done<>(TRIP, 290L));
    assertThat(hotels.confirmed()).containsExactly("trip/1#second-choice/hotels");
    assertThat(hotels.cancelled()).containsExactly("trip/1#first-choice/hotels");
    assertThat(cars.cancelled()).containsExactly("trip/1#first-choice/deep/cars");
    assertNothingHeld();
  }

  @Test
  void cancelling_the_transaction_also_cancels_a_running_scope() throws Exception {
    CountDownLatch tryStarted = new CountDownLatch(1);
    CountDownLatch resumeTry = new CountDownLatch(1);
    cars.beforeEachCall(call -> {
      tryStarted.countDown();
      TccCoordinatorTest.await(resumeTry);
      return call.branch().phase() == Phase.TRY ? new IOException("lost") : null;
    });
    CompletableFuture<Outcome<Long>> result = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        result.complete(
            run(tx -> {
              tx.reserve(flights.participant(), "LIS");
              return tx.scope("part", part -> part.reserve(cars.participant(), "small"));
            }));
      } catch (Exception failed) {
        result.completeExceptionally(failed);
      }
    });
    tryStarted.await();
    tcc.cancel(TRIP, "the parent changed its mind").get();
    resumeTry.countDown();
    assertThat(result.get())
        .isEqualTo(new Outcome.Undone<>(TRIP, "cancelled: the parent changed its mind"));
    assertThat(cars.cancelled()).containsExactly("trip/1#part/cars");
    assertNothingHeld();
  }

  @Test
  void a_timeout_cancels_existing_reservations_and_refuses_new_ones() throws Exception {
    CountDownLatch cancelled = new CountDownLatch(1);
    flights.beforeEachCall(call -> {
      if (call.branch().phase() == Phase.CANCEL) {
        cancelled.countDown();
      }
      return null;
    });
    // The clock stands still until the first reservation is held.
    Instant start = log.now();
    Duration timeout = Duration.ofMillis(200);
    clock = InstantSource.fixed(start);
    Outcome<Long> outcome =
        tcc.run(
            TRIP,
            timeout,
            Codec.longs(),
            tx -> {
              long price = tx.reserve(flights.participant(), "LIS");
              clock = InstantSource.fixed(log.now().plus(timeout));
              cancelled.await();
              assertThatThrownBy(() -> tx.reserve(hotels.participant(), "Avenida"))
                  .isInstanceOf(Refusal.class);
              return price;
            });
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Undone.class,
            undone -> assertThat(undone.why()).startsWith("not decided by its deadline"));
    assertThat(hotels.calls()).isEmpty();
    assertNothingHeld();
  }

  @Test
  void concurrent_runs_of_one_id_execute_the_code_once_and_share_the_outcome() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    CountDownLatch inside = new CountDownLatch(1);
    CountDownLatch others = new CountDownLatch(1);
    TccWork<Long> work =
        tx -> {
          runs.incrementAndGet();
          inside.countDown();
          others.await();
          return tx.reserve(flights.participant(), "LIS");
        };
    CompletableFuture<Outcome<Long>> first = new CompletableFuture<>();
    CompletableFuture<Outcome<Long>> second = new CompletableFuture<>();
    start(work, first);
    inside.await();
    start(work, second);
    others.countDown();
    assertThat(first.get()).isEqualTo(new Outcome.Done<>(TRIP, 200L));
    assertThat(second.get()).isEqualTo(new Outcome.Done<>(TRIP, 200L));
    assertThat(run(work)).isEqualTo(new Outcome.Done<>(TRIP, 200L));
    assertThat(runs).hasValue(1);
  }

  private void start(TccWork<Long> work, CompletableFuture<Outcome<Long>> result) {
    Thread.startVirtualThread(() -> {
      try {
        result.complete(run(work));
      } catch (Exception failed) {
        result.completeExceptionally(failed);
      }
    });
  }

  @Test
  void an_interrupt_cancels_the_transaction_and_is_preserved() throws Exception {
    CountDownLatch returned = new CountDownLatch(1);
    // The transaction cannot end before the interrupted caller has returned.
    flights.beforeEachCall(call -> {
      if (call.branch().phase() != Phase.TRY) {
        TccCoordinatorTest.await(returned);
      }
      return null;
    });
    Outcome<Long> outcome =
        run(tx -> {
          tx.reserve(flights.participant(), "LIS");
          Thread.currentThread().interrupt();
          return tx.reserve(hotels.participant(), "Avenida");
        });
    returned.countDown();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(outcome).isInstanceOf(Outcome.Pending.class);
    assertThat(run(tx -> 0L)).isInstanceOf(Outcome.Undone.class);
    assertNothingHeld();
  }

  @Test
  void an_invalid_branch_name_is_rejected_without_failing_the_transaction() throws Exception {
    Outcome<Long> outcome =
        run(tx -> {
          tx.reserve(flights.participant(), "LIS");
          assertThatIllegalArgumentException()
              .isThrownBy(() -> tx.reserve(flights.participant(), "OPO"))
              .withMessageContaining("branch: flights twice");
          assertThatIllegalArgumentException()
              .isThrownBy(() -> tx.scope("x".repeat(60), part -> part.reserve(cars.with("a"))))
              .withMessageContaining("expected: 1..64");
          return 1L;
        });
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    assertThat(flights.calls()).containsExactly(Phase.TRY, Phase.CONFIRM);
  }

  @Test
  void closing_the_coordinator_ends_the_wait_for_a_reservation() throws Exception {
    CountDownLatch tryStarted = new CountDownLatch(1);
    flights.beforeEachCall(call -> {
      tryStarted.countDown();
      TccCoordinatorTest.await(new CountDownLatch(1));
      return null;
    });
    CompletableFuture<Outcome<Long>> result = new CompletableFuture<>();
    start(tx -> tx.reserve(flights.participant(), "LIS"), result);
    tryStarted.await();
    tcc.close();
    assertThat(result.get()).isInstanceOf(Outcome.Pending.class);
  }
}
