package io.quorate.saga;

import static io.quorate.core.tx.machine.Resolution.Action.RETRY;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_DONE;
import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_UNDONE;
import static io.quorate.core.tx.machine.Resolution.Action.UNDO;
import static io.quorate.testsupport.Await.await;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.call.Causes;
import io.quorate.core.internal.tx.call.VerdictException;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.machine.TxEvent;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator resolves a step that has not run out of attempts. */
final class ResolveRetriedStepTest extends Running {
  /** So long that the saga is evicted, and makes no further call during the test. */
  private static final Retry DAILY = Retry.exponential(ofHours(24), ofHours(24));

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile String failing = "";

  private void call(StepContext context, String order) throws IOException {
    String name = (context.branch().phase() == Phase.CANCEL ? "~" : "") + context.branch().branch();
    calls.add(name);
    if (name.equals(failing)) {
      throw new IOException("HTTP 500");
    }
    if (name.equals("charge") && failing.equals("~hold")) {
      throw new Refusal("declined");
    }
  }

  private final SagaDefinition<String> order =
      saga(
          1,
          steps.compensatable("hold", this::call, this::call),
          steps.pivot("charge", this::call),
          steps.retriable("ship", this::call));

  private static Standing resolve(SagaCoordinator sagas, String call, Resolution.Action action) {
    return sagas.operator().resolve(ID, new Resolution(call.replace("~", ""), action, "ann", "88"));
  }

  private TestSagas startFailing(String call) {
    failing = call;
    TestSagas sagas = opened(TestSagas.open(order));
    sagas.run(order, ID, "lamp");
    sagas.advance(ofMinutes(1).dividedBy(2));
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Pending.class);
    calls.clear();
    return sagas;
  }

  @ParameterizedTest
  @CsvSource({
    "hold, RETRY, Done, hold charge ship",
    "hold, TAKE_AS_DONE, Done, charge ship",
    "hold, TAKE_AS_UNDONE, Undone, ''",
    "hold, UNDO, Undone, ~hold",
    "charge, RETRY, Done, charge ship",
    "charge, TAKE_AS_DONE, Done, ship",
    "charge, TAKE_AS_UNDONE, Undone, ~hold",
    "ship, RETRY, Done, ship",
    "ship, TAKE_AS_DONE, Done, ''",
    "~hold, RETRY, Undone, ~hold",
    "~hold, TAKE_AS_UNDONE, Undone, ''"
  })
  void a_resolution_applies_immediately_and_ends_the_retries(
      String call, Resolution.Action action, String outcome, String laterCalls) {
    TestSagas sagas = startFailing(call);
    failing = "";

    resolve(sagas.coordinator(), call, action);

    assertThat(sagas.outcome(ID).getClass().getSimpleName()).isEqualTo(outcome);
    sagas.advance(ofHours(2));
    assertThat(String.join(" ", calls)).isEqualTo(laterCalls);
  }

  @ParameterizedTest
  @CsvSource({
    "charge, UNDO, past its point of no return",
    "ship, TAKE_AS_UNDONE, past its point of no return",
    "~hold, TAKE_AS_DONE, the saga is being undone",
    "~hold, UNDO, the saga is being undone"
  })
  void a_refused_resolution_leaves_the_retries_running(
      String call, Resolution.Action action, String why) {
    TestSagas sagas = startFailing(call);

    assertThatThrownBy(() -> resolve(sagas.coordinator(), call, action))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining(why);

    sagas.advance(ofMinutes(1));
    assertThat(calls).containsOnly(call);
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Pending.class);
  }

  @Test
  void a_step_that_has_not_failed_needs_no_decision() {
    TestSagas sagas = startFailing("charge");

    for (String step : List.of("hold", "ship")) {
      assertThatThrownBy(() -> resolve(sagas.coordinator(), step, TAKE_AS_DONE))
          .hasMessageContaining("needs no decision");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RETRY", "TAKE_AS_DONE"})
  void an_unsent_call_can_be_resolved_within_its_retry_window(Resolution.Action action) {
    var ship = steps.retriable("ship", this::call).external(ExternalApi.defaults());
    var saga = SagaDriver.begin(saga(1, ship), "lamp");
    saga.reply("ship", Verdict.Unknown.notSent("no connection")).resolve("ship", action);

    if (action == RETRY) {
      saga.ok("ship"); // Its API has no keys, so a request that counted as sent would be parked.
    }
    saga.reported(Outcome.Done.class);
  }

  @Test
  void a_request_can_be_resolved_while_its_repeat_awaits_a_reply() {
    var saga =
        SagaDriver.begin(
            saga(
                1,
                steps.pivotRequest("charge", Void.class, this::call),
                steps.sleep("pause", ofHours(1))),
            "lamp");
    saga.perform("charge").wait("the reply timeout").wait("the backoff").perform("charge");
    assertThat(new SagaGraph(saga.state().ledger()).nodes().getFirst().actions())
        .containsExactly(
            Timeline.Action.RETRY,
            Timeline.Action.TAKE_AS_DONE,
            Timeline.Action.TAKE_AS_UNDONE,
            Timeline.Action.MOVE_TIMER);

    saga.resolve("charge", RETRY).perform("charge").wait("the reply timeout").wait("the backoff");
    saga.perform("charge").resolve("charge", TAKE_AS_DONE).reload();

    assertThat(saga.wakeAt()).isEqualTo(saga.now().plus(ofHours(1)));
    saga.wait("the pause").reported(Outcome.Done.class);
  }

  @Test
  void a_dormant_saga_takes_a_result_and_is_never_reported_as_parked() throws Exception {
    var charge =
        steps
            .pivot(
                "charge",
                String.class,
                (context, input) -> {
                  throw new IOException("HTTP 500");
                })
            .retry(DAILY);
    var saga = saga(1, charge);
    try (var first = SagaCoordinator.open(log(), QUICK, saga)) {
      first.start(saga, ID, "lamp");
      awaitAttempts(first, 1);
    }
    List<TxEvent> events = new CopyOnWriteArrayList<>();
    var sagas = opened(SagaCoordinator.open(log(), QUICK.withObserver(events::add), saga));

    sagas.operator().takeAsDone(ID, "charge", Codec.of(String.class).encode("paid"), "ann", "88");

    var done = (Outcome.Done<SagaResults>) sagas.run(saga, ID, "lamp");
    assertThat(done.value().of(charge)).contains("paid");
    await().until(() -> events.stream().anyMatch(TxEvent.Ended.class::isInstance));
    assertThat(events)
        .anyMatch(TxEvent.Resolved.class::isInstance)
        .noneMatch(TxEvent.Parked.class::isInstance);
  }

  @Tag("integration")
  @ParameterizedTest
  @ValueSource(strings = {"postgresql", "mysql"})
  void another_replica_is_refused_during_a_call_and_succeeds_after_it(String product)
      throws Exception {
    Semaphore started = new Semaphore(0);
    CountDownLatch mayFail = new CountDownLatch(1);
    Step.Work<String> action =
        (context, input) -> {
          if (context.attempt() == 2) {
            started.release();
            mayFail.await();
            throw new VerdictException(
                new Verdict.Unknown(Causes.withDelay("HTTP 503", ofHours(1))), null);
          }
          throw new IOException("HTTP 500");
        };
    var saga = saga(1, steps.compensatable("hold", action, this::call).timeout(ofHours(1)));
    Replicas replicas = replicas(product);
    SagaCoordinator owner = replicas.start(saga).sagas();
    owner.start(saga, ID, "lamp");
    started.acquire();
    SagaCoordinator other = replicas.start(saga).sagas();
    await().until(other::holdsLog);

    assertThatThrownBy(() -> resolve(other, "hold", TAKE_AS_UNDONE))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining(
            "transaction order/1: TAKE_AS_UNDONE of hold: a call is in flight; repeat this when it"
                + " has returned");
    mayFail.countDown();
    awaitAttempts(other, 2);
    resolve(other, "hold", UNDO);

    assertThat(other.run(saga, ID, "lamp"))
        .isEqualTo(new Outcome.Undone<>(ID, "undone by ann: 88"));
    assertThat(calls).containsExactly("~hold");
  }

  private Replicas replicas(String product) throws SQLException {
    return opened(new Replicas(opened(Replicas.prepare(Wallets.newDatabase(product)))));
  }

  private static void awaitAttempts(SagaCoordinator sagas, int attempts) {
    await()
        .until(() ->
            sagas.operator().show(ID).orElseThrow().standing().branches().getFirst().attempts()
                == attempts);
  }
}
