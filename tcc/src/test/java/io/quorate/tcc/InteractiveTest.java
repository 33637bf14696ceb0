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
  private final Desk flights = Desk.named("flights", 200);
  private final Desk hotels = Desk.named("hotels", 90);
  private final Desk cars = Desk.named("cars", 30);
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
  void to_return_is_to_confirm_what_was_reserved_one_after_the_other_and_together()
      throws Exception {
    Outcome<Long> outcome =
        run(
            tx -> {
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
  void to_throw_is_to_cancel() throws Exception {
    Outcome<Long> outcome =
        run(
            tx -> {
              tx.reserve(flights.participant(), "LIS");
              throw new IOException("out of paper");
            });
    assertThat(outcome)
        .isEqualTo(new Outcome.Undone<>(TRIP, "cancelled: java.io.IOException: out of paper"));
    assertThat(flights.cancelled()).containsExactly("trip/1#flights");
    assertThatThrownBy(
            () ->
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
  void a_refusal_reaches_the_code_and_cancels_all_even_if_the_code_goes_on() throws Exception {
    hotels.refuses(new Refusal("full"));
    AtomicReference<String> heard = new AtomicReference<>();
    Outcome<Long> outcome =
        run(
            tx -> {
              tx.reserve(flights.participant(), "LIS");
              try {
                return tx.reserve(hotels.participant(), "Avenida");
              } catch (Refusal refusal) {
                heard.set(refusal.reason());
                return 7L;
              }
            });
    assertThat(heard).hasValue("hotels refused: full");
    assertThat(outcome).isEqualTo(new Outcome.Undone<>(TRIP, "hotels refused: full"));
    assertNothingHeld();
  }

  @Test
  void a_part_that_fails_lets_go_its_own_reservations_and_no_others() throws Exception {
    Outcome<Long> outcome =
        run(
            tx -> {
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
                Long room =
                    tx.scope("second-choice", p -> p.reserve(hotels.participant(), "Pensao"));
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
  @Tag("trap-28")
  void cancelled_while_a_part_is_under_way_all_of_it_is_cancelled() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    CountDownLatch answer = new CountDownLatch(1);
    cars.fails(
        call -> {
          asked.countDown();
          TccCoordinatorTest.await(answer);
          return call.branch().phase() == Phase.TRY ? new IOException("lost") : null;
        });
    CompletableFuture<Outcome<Long>> told = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            told.complete(
                run(
                    tx -> {
                      tx.reserve(flights.participant(), "LIS");
                      return tx.scope("part", part -> part.reserve(cars.participant(), "small"));
                    }));
          } catch (Exception failed) {
            told.completeExceptionally(failed);
          }
        });
    asked.await();
    tcc.cancel(TRIP, "the parent changed its mind").get();
    answer.countDown();
    assertThat(told.get())
        .isEqualTo(new Outcome.Undone<>(TRIP, "cancelled: the parent changed its mind"));
    assertThat(cars.cancelled()).containsExactly("trip/1#part/cars");
    assertNothingHeld();
  }

  @Test
  @Tag("trap-20")
  @Tag("trap-22")
  void once_its_time_is_up_nothing_more_is_reserved_and_nothing_remains() throws Exception {
    CountDownLatch cancelled = new CountDownLatch(1);
    flights.fails(
        call -> {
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
  void the_code_runs_in_the_call_that_began_and_all_hear_the_same() throws Exception {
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

  private void start(TccWork<Long> work, CompletableFuture<Outcome<Long>> told) {
    Thread.startVirtualThread(
        () -> {
          try {
            told.complete(run(work));
          } catch (Exception failed) {
            told.completeExceptionally(failed);
          }
        });
  }

  @Test
  @Tag("trap-48")
  void an_interrupt_in_the_code_cancels_and_is_kept() throws Exception {
    Outcome<Long> outcome =
        run(
            tx -> {
              tx.reserve(flights.participant(), "LIS");
              Thread.currentThread().interrupt();
              return tx.reserve(hotels.participant(), "Avenida");
            });
    assertThat(Thread.interrupted()).isTrue();
    assertThat(outcome).isInstanceOf(Outcome.Pending.class);
    assertThat(run(tx -> 0L)).isInstanceOf(Outcome.Undone.class);
    assertNothingHeld();
  }

  @Test
  void a_name_is_taken_once_and_a_mistake_costs_nothing_but_the_transaction() throws Exception {
    Outcome<Long> outcome =
        run(
            tx -> {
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
    CountDownLatch asked = new CountDownLatch(1);
    flights.fails(
        call -> {
          asked.countDown();
          TccCoordinatorTest.await(new CountDownLatch(1));
          return null;
        });
    CompletableFuture<Outcome<Long>> told = new CompletableFuture<>();
    start(tx -> tx.reserve(flights.participant(), "LIS"), told);
    asked.await();
    tcc.close();
    assertThat(told.get()).isInstanceOf(Outcome.Pending.class);
  }
}
