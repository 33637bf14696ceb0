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

/** A transaction's time is up while the last answer comes. */
@Tag("long")
class DeadlineRaceTest {
  private static final int RACES = 100_000;
  private static final int AT_ONCE = 64;

  /** One state for each race, which is what is reserved. */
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
  @Tag("trap-20")
  @Timeout(300)
  void a_hundred_thousand_deadlines_and_decisions_meet_and_all_hear_the_same(
      @TempDir Path directory) throws Exception {
    Places out = new Places();
    Places back = new Places();
    var flights = Participant.named("flights", Long.class, Long.class).local(out);
    var trains = Participant.named("trains", Long.class, Long.class).local(back);
    AtomicIntegerArray told = new AtomicIntegerArray(RACES);
    Semaphore room = new Semaphore(AT_ONCE);
    try (var log = FileTransactionLog.open(directory);
        var tcc = TccCoordinator.open(log, flights, trains)) {
      for (long race = 0; race < RACES; race++) {
        room.acquire();
        int at = (int) race;
        // Some are over before they begin, some have ample time; in between the two meet.
        Duration timeout = Duration.ofNanos(1 + race % 500 * 20_000);
        CompletableFuture<Outcome<TccResults>> each =
            tcc.runAsync(new TxId("race/" + race), timeout, flights.with(race), trains.with(race));
        var unused =
            each.whenComplete(
                (outcome, failed) -> {
                  told.set(
                      at,
                      outcome instanceof Outcome.Done
                          ? Places.TAKEN
                          : outcome instanceof Outcome.Undone ? Places.CANCELLED : -1);
                  room.release();
                });
      }
      room.acquire(AT_ONCE);
    }
    int done = 0;
    for (int race = 0; race < RACES; race++) {
      boolean isDone = told.get(race) == Places.TAKEN;
      done += isDone ? 1 : 0;
      assertThat(told.get(race)).as("race %d has an end", race).isPositive();
      assertThat(out.state.get(race) == Places.TAKEN).as("race %d out", race).isEqualTo(isDone);
      assertThat(back.state.get(race) == Places.TAKEN).as("race %d back", race).isEqualTo(isDone);
      assertThat(out.state.get(race)).isNotEqualTo(Places.HELD);
      assertThat(back.state.get(race)).isNotEqualTo(Places.HELD);
    }
    assertThat(out.contradictions.get() + back.contradictions.get()).isZero();
    System.out.printf("%d of %d were decided in time%n", done, RACES);
  }
}
