package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.barrier.BarrierGc;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.harness.Postgres;
import io.quorate.testsupport.Scaled;
import java.io.IOException;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Timers and timeouts across restarts. */
@Tag("integration")
class TimerTest extends LongRunning {
  private final Step<String, Void> pause = steps.sleep("pause", FORTNIGHT);

  @ParameterizedTest
  @EnumSource
  void a_timeout_survives_a_restart_and_undoes_the_saga(Setup setup) throws Exception {
    var order = saga(1, hold, approval, pay);
    start(setup, order);
    awaitWaiting(ID);
    restart(order);
    assertThat(sender().outcome(ID))
        .contains(new Outcome.Pending<>(ID, Outcome.Direction.UNDECIDED, List.of("approval")));

    advance(FORTNIGHT);

    assertRefused("yes", "timed out");
    assertThat(awaitOutcome(ID))
        .isInstanceOf(Outcome.Undone.class)
        .asString()
        .contains("approval timed out");
    assertThat(calls).containsExactly("hold", "release");
  }

  @ParameterizedTest
  @EnumSource
  void a_default_value_is_never_mistaken_for_a_signal(Setup setup) throws Exception {
    var order = saga(1, approval.orElse("yes"));
    start(setup, order);
    advance(FORTNIGHT);
    assertThat(awaitResult(approval)).contains("yes");

    restart(order);

    assertRefused("yes", "timed out");
  }

  @ParameterizedTest
  @EnumSource
  void after_the_pivot_a_timeout_parks_and_a_retry_waits_again(Setup setup) throws Exception {
    start(setup, saga(1, pay, approval));
    awaitWaiting(ID);
    advance(FORTNIGHT);
    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Parked.class);
    assertRefused("yes", "timed out");

    owner()
        .operator()
        .resolve(ID, new Resolution("approval", Resolution.Action.RETRY, "support", "T-1"));
    sender().signal(ID, approval, "yes");

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource
  void restarts_load_no_sleeping_saga_and_move_no_timer(Setup setup) throws Exception {
    start(setup, saga(1, pause, pay));
    Instant due = awaitWaiting(ID);
    historyReads.set(0);

    restart(saga(1, pause, pay));
    restart(saga(1, steps.sleep("pause", Duration.ofSeconds(1)), pay));
    advance(FORTNIGHT.minusHours(1));
    assertThat(awaitWaiting(ID)).isEqualTo(due);
    assertThat(historyReads).hasValue(0);
    advance(Duration.ofHours(1));

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(ownersLog().head(ID).orElseThrow().changedAt()).isAfterOrEqualTo(due);
    assertThat(events).filteredOn(TxEvent.Recovered.class::isInstance).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void skewed_clocks_wake_a_saga_once(Setup setup) throws Exception {
    start(setup, saga(1, pause, pay));
    restart(saga(1, pause, pay));

    offsetNanos[1].addAndGet(FORTNIGHT.minusHours(1).toNanos());
    offsetNanos[0].addAndGet(FORTNIGHT.plusHours(1).toNanos());

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(events).filteredOn(TxEvent.Recovered.class::isInstance).hasSize(1);
    assertThat(ownersLog().read(ID)).hasSize(3);
  }

  @ParameterizedTest
  @EnumSource
  void a_request_without_effect_does_not_keep_a_sleeping_saga_in_memory(Setup setup)
      throws Exception {
    start(setup, saga(1, pay, pause));
    awaitWaiting(ID);
    assertThat(owner().cancel(ID, "too late").join().direction())
        .isEqualTo(Outcome.Direction.FORWARD);

    // This advances only the log's clock. If the saga had stayed in memory, its timer would follow
    // the real clock and not fire.
    advance(FORTNIGHT);

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Done.class);
  }

  @Tag("scaled")
  @ParameterizedTest
  @EnumSource
  void waking_after_thousands_of_retries_reads_the_history_once(Setup setup) throws Exception {
    int retries = Scaled.count(2_000, 10_000);
    var order =
        saga(
            1,
            steps
                .retriable(
                    "flaky",
                    (c, input) -> {
                      if (c.attempt() <= retries) {
                        throw new IOException("down");
                      }
                    })
                .retry(
                    Retry.exponential(Duration.ofNanos(1), Duration.ofNanos(1)).attempts(20_000)),
            pause,
            steps.retriable("last", (c, input) -> calls.add("last")));
    start(setup, order);
    awaitWaiting(ID);
    assertThat(ownersLog().head(ID).orElseThrow().seq()).isGreaterThan(retries);
    restart(order);
    historyReads.set(0);

    advance(FORTNIGHT);
    await().until(() -> calls.contains("last"));

    assertThat(historyReads).hasValue(1);
  }

  @ParameterizedTest
  @EnumSource
  void a_saga_that_outlives_a_barriers_retention_is_parked_with_that_reason(Setup setup)
      throws Exception {
    DataSource participant = Postgres.shared().newDatabase();
    Barrier barrier = Barrier.postgres();
    try (Connection connection = participant.getConnection()) {
      barrier.createTable(connection);
    }
    // The database's clock cannot be moved forward, so the saga's start is moved back.
    BiFunction<BranchRef, Integer, Verdict> daysOld =
        (ref, days) ->
            barrier.execute(
                participant,
                new BranchRef(
                    ref.tx(),
                    ref.branch(),
                    ref.phase(),
                    ref.attempt(),
                    ref.epoch(),
                    ref.startedAt().minus(Duration.ofDays(days))),
                connection -> new byte[0]);
    start(
        setup,
        saga(
            1,
            steps.compensatableCall(
                "recent",
                Codec.bytes(),
                (c, input) -> daysOld.apply(c.branch(), 0),
                (c, input, done) -> new Verdict.No("unexpected")),
            pause,
            steps.compensatableCall(
                "old",
                Codec.bytes(),
                (c, input) -> daysOld.apply(c.branch(), 14),
                (c, input, done) -> new Verdict.No("unexpected"))));
    awaitWaiting(ID);
    BarrierGc.of(barrier).collect(participant, Duration.ofDays(7), 100);

    advance(FORTNIGHT);

    assertThat(awaitOutcome(ID))
        .isInstanceOf(Outcome.Parked.class)
        .asString()
        .contains("branch=old", "barrier retention", "attempts=1");
  }
}
