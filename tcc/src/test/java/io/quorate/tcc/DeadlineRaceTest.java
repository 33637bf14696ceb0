package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.file.FileTransactionLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Races a transaction's deadline against the response to its last try. */
@Tag("long")
class DeadlineRaceTest {
  private static final int RACES = 100_000;
  private static final int CONCURRENCY = 64;

  /** A resource with one reservable place per race, which counts illegal state transitions. */
  private static final class Places implements Resource<Long, Long> {
    private static final int FREE = 0;
    private static final int HELD = 1;
    private static final int TAKEN = 2;
    private static final int CANCELLED = 3;
    final AtomicIntegerArray state = new AtomicIntegerArray(RACES);
    final AtomicLong contradictions = new AtomicLong();

    private void change(long place, int from, int orFrom, int to) {
      int before = state.getAndSet((int) place, to);
      if (before != from && before != orFrom && before != to) {
        contradictions.incrementAndGet();
      }
    }

    @Override
    public Long reserve(TccCall<Long> call, Long place) throws Refusal {
      if (!state.compareAndSet(place.intValue(), FREE, HELD)) {
        throw new Refusal("cancelled before");
      }
      return place;
    }

    @Override
    public void confirm(TccCall<Long> call, Long place) {
      change(place, HELD, HELD, TAKEN);
    }

    @Override
    public void cancel(TccCall<Long> call, Long place) {
      change(place, HELD, FREE, CANCELLED);
    }
  }

  @Test
  @Timeout(300)
  void caller_and_participants_agree_on_the_outcome_of_every_race(@TempDir Path directory)
      throws Exception {
    Places out = new Places();
    Places back = new Places();
    var flights = Participant.named("flights", Long.class, Long.class).local(out);
    var trains = Participant.named("trains", Long.class, Long.class).local(back);
    AtomicIntegerArray reported = new AtomicIntegerArray(RACES);
    Semaphore permits = new Semaphore(CONCURRENCY);
    try (var log = FileTransactionLog.open(directory);
        var tcc = TccCoordinator.open(log, flights, trains)) {
      for (long race = 0; race < RACES; race++) {
        permits.acquire();
        int at = (int) race;
        // Vary the timeout from 1 ns to 10 ms, so that some deadlines coincide with the decision.
        Duration timeout = Duration.ofNanos(1 + race % 500 * 20_000);
        CompletableFuture<Outcome<TccResults>> each =
            tcc.runAsync(new TxId("race/" + race), timeout, flights.with(race), trains.with(race));
        var unused =
            each.whenComplete((outcome, failed) -> {
              reported.set(
                  at,
                  outcome instanceof Outcome.Done
                      ? Places.TAKEN
                      : outcome instanceof Outcome.Undone ? Places.CANCELLED : -1);
              permits.release();
            });
      }
      permits.acquire(CONCURRENCY);
    }
    int done = 0;
    for (int race = 0; race < RACES; race++) {
      boolean isDone = reported.get(race) == Places.TAKEN;
      done += isDone ? 1 : 0;
      assertThat(reported.get(race)).as("race %d has a final outcome", race).isPositive();
      assertThat(out.state.get(race) == Places.TAKEN).as("race %d flight", race).isEqualTo(isDone);
      assertThat(back.state.get(race) == Places.TAKEN).as("race %d train", race).isEqualTo(isDone);
      assertThat(out.state.get(race)).isNotEqualTo(Places.HELD);
      assertThat(back.state.get(race)).isNotEqualTo(Places.HELD);
    }
    assertThat(out.contradictions.get() + back.contradictions.get()).isZero();
    System.out.printf("%d of %d were decided in time%n", done, RACES);
  }
}
