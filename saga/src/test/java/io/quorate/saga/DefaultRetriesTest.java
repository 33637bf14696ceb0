package io.quorate.saga;

import static io.quorate.saga.SagaDriver.LOST;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.NotSent;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.Resolution;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Steps without retry options during an outage of their participant, in virtual time. */
final class DefaultRetriesTest {
  private static final Verdict NOT_SENT = Verdict.Unknown.notSent("the circuit breaker is open");

  private static final class BreakerOpen extends RuntimeException implements NotSent {}

  enum Fault {
    ERRORS,
    REFUSED_CONNECTIONS,
    OPEN_BREAKER,
    /** Errors and an open circuit breaker in turn. */
    MIXED;

    Exception after(Duration elapsed) {
      return switch (this) {
        case ERRORS -> new IOException("HTTP 500");
        case REFUSED_CONNECTIONS -> new ConnectException("Connection refused");
        case OPEN_BREAKER -> new BreakerOpen();
        case MIXED -> (elapsed.toSeconds() / 10 % 2 == 0 ? ERRORS : OPEN_BREAKER).after(elapsed);
      };
    }
  }

  private final Steps<String> steps = Step.on(String.class);
  private final Step.Work<String> nothing = (call, input) -> {};
  private final Step<String, Void> hold = steps.compensatable("hold", nothing, nothing);
  private final Step<String, Void> charge = steps.pivot("charge", nothing);
  private final Step<String, Void> ship = steps.retriable("ship", nothing);

  private TestSagas sagas;

  static Stream<Arguments> outages() {
    List<Arguments> all = new ArrayList<>();
    for (String call : List.of("hold", "release", "charge", "ship", "end")) {
      for (Fault fault : Fault.values()) {
        IntStream.of(5, 20, 40, 90, 600, 3_000)
            .forEach(seconds -> all.add(Arguments.of(call, fault, ofSeconds(seconds))));
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("outages")
  void no_saga_is_parked_after_an_outage_and_none_is_undone_by_a_short_one(
      String failing, Fault fault, Duration outage) {
    Instant begin = Instant.parse("2026-01-01T00:00:00Z");
    Step.Work<String> participant =
        (call, input) -> {
          String name = call.key().contains("CANCEL") ? "release" : call.branch().branch();
          Duration elapsed = Duration.between(begin, sagas.now());
          // The service that holds the stock also releases it.
          boolean isAffected =
              name.endsWith(failing) || (failing.equals("hold") && name.equals("release"));
          if (isAffected && elapsed.compareTo(outage) < 0) {
            throw fault.after(elapsed);
          }
          if (name.equals("charge") && failing.equals("release")) {
            throw new Refusal("declined");
          }
        };
    var saga =
        order()
            .then(steps.compensatable("hold", participant, participant))
            .then(steps.pivot("charge", participant))
            .then(steps.retriable("ship", participant))
            .onEnd(participant)
            .build();
    List<TxId> ids = IntStream.range(0, 3).mapToObj(i -> new TxId("order/" + i)).toList();
    try (TestSagas opened = TestSagas.open(saga)) {
      sagas = opened;
      ids.forEach(id -> sagas.run(saga, id, "lamp"));
      sagas.advance(outage.plusSeconds(31));

      boolean isUnsent = fault == Fault.OPEN_BREAKER;
      boolean givesUp = failing.equals("hold") || (failing.equals("charge") && isUnsent);
      boolean isUndone = failing.equals("release") || (givesUp && outage.toSeconds() > 60);
      assertThat(ids.stream().map(sagas::outcome))
          .hasOnlyElementsOfType(isUndone ? Outcome.Undone.class : Outcome.Done.class);
    }
  }

  @Test
  void a_compensatable_action_that_fails_quickly_is_undone_after_a_minute() {
    var saga = begin(order().then(hold));

    assertThat(failUntilItEnds(saga, "hold", Duration.ZERO).time())
        .isBetween(ofSeconds(60), ofSeconds(66));
    assertThat(saga.calls()).containsExactly("~hold");
  }

  @Test
  void a_compensatable_action_that_fails_slowly_gets_three_attempts() {
    assertThat(failUntilItEnds(begin(order().then(hold)), "hold", ofSeconds(2)).attempts())
        .isEqualTo(3);
    assertThat(failUntilItEnds(begin(order().then(hold)), "hold", ofMillis(1_999)).attempts())
        .isGreaterThan(10);
  }

  @Test
  void a_short_timeout_counts_as_a_slow_failure() {
    var saga = begin(order().then(hold.timeout(ofMillis(500))));

    assertThat(failUntilItEnds(saga, "hold", ofMillis(500)).attempts()).isEqualTo(3);
  }

  @Test
  void a_wait_for_an_unsent_call_does_not_make_the_next_attempt_slow() {
    var saga = begin(order().then(hold));
    IntStream.range(0, 4).forEach(i -> saga.reply("hold", LOST).wait("the backoff"));
    IntStream.range(0, 12).forEach(i -> saga.reply("hold", NOT_SENT).wait("the deferral"));

    saga.reply("hold", LOST).wait("the backoff").ok("hold").reported(Outcome.Done.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"charge", "ship", "~hold"})
  void every_other_call_is_parked_after_an_hour_and_at_least_30_attempts(String call) {
    assertThat(failUntilItEnds(at(call), call, Duration.ZERO).time())
        .isBetween(ofMinutes(60), ofMinutes(61));
    var slow = at(call);
    assertThat(failUntilItEnds(slow, call, ofMinutes(5)).attempts()).isEqualTo(30);
    assertThat(slow.reported(Outcome.Parked.class).attempts()).isEqualTo(30);
  }

  @Test
  void the_hour_of_a_pivot_ends_at_the_deadline_and_that_of_a_retriable_step_does_not() {
    var pivot = begin(order().then(charge).deadline(ofMinutes(20)));
    var retriable = begin(order().then(ship).deadline(ofMinutes(20)));

    assertThat(failUntilItEnds(pivot, "charge", Duration.ZERO).time())
        .isBetween(ofMinutes(20), ofMinutes(21));
    pivot.reported(Outcome.Parked.class);
    assertThat(failUntilItEnds(retriable, "ship", Duration.ZERO).time())
        .isGreaterThanOrEqualTo(ofHours(1));
  }

  @Test
  void a_policy_that_is_set_ends_with_its_attempts_even_if_it_equals_the_default() {
    var saga = begin(order().then(hold.retry(hold.retry()).undoRetry(hold.undoRetry())));

    assertThat(failUntilItEnds(saga, "hold", Duration.ZERO).attempts()).isEqualTo(3);
    assertThat(failUntilItEnds(saga, "~hold", Duration.ZERO).attempts()).isEqualTo(30);
  }

  @Test
  void the_hour_survives_a_restart_and_begins_again_with_an_operators_retry() {
    var saga = at("charge");
    Instant begin = saga.now();
    while (saga.now().isBefore(begin.plus(ofMinutes(40)))) {
      saga.reply("charge", LOST).wait("the backoff");
    }

    failUntilItEnds(saga.crash(/* keepLazy= */ true), "charge", Duration.ZERO);
    assertThat(Duration.between(begin, saga.now())).isBetween(ofMinutes(60), ofMinutes(61));

    saga.clearReported().resolve("charge", Resolution.Action.RETRY);
    assertThat(failUntilItEnds(saga, "charge", Duration.ZERO).time())
        .isBetween(ofMinutes(60), ofMinutes(61));
  }

  @Test
  void an_unsent_retriable_step_uses_its_attempts_after_the_retry_window() {
    var saga = begin(order().then(ship.retry(Retry.forever().attempts(4))));

    assertThat(failUntilParked(saga, NOT_SENT).attempts()).isEqualTo(4);
  }

  @Test
  void an_unsent_retriable_step_without_keys_is_parked_after_the_retry_window() {
    var saga = begin(order().then(ship.external(ExternalApi.defaults())));

    assertThat(failUntilParked(saga, NOT_SENT))
        .isEqualTo(
            new Outcome.Parked<>(SagaDriver.TX, "ship", ((Verdict.Unknown) NOT_SENT).cause(), 1));
  }

  private static Outcome.Parked<?> failUntilParked(SagaDriver<String> saga, Verdict failure) {
    while (saga.reply("ship", failure).reported() == null) {
      saga.wait("the backoff");
    }
    return saga.reported(Outcome.Parked.class);
  }

  enum UndoPolicy {
    DEFAULT,
    SEVENTY_ATTEMPTS
  }

  @ParameterizedTest
  @EnumSource
  void every_30th_attempt_of_a_compensation_and_its_last_skip_the_queue(UndoPolicy policy) {
    boolean isDefault = policy == UndoPolicy.DEFAULT;
    var step = isDefault ? hold : hold.undoRetry(Retry.forever().attempts(70));
    var definition = order().then(step).then(charge).build();
    var saga = SagaDriver.begin(definition, "lamp").ok("hold").reply("charge", SagaDriver.NO);
    List<Integer> skipping = new ArrayList<>();

    for (int attempt = 1; attempt <= 70; attempt++) {
      if (attempt > 1) {
        saga.reply("~hold", LOST).wait("the backoff");
      }
      if (!new SagaProtocol<>(definition)
          .mayMissTurn(saga.state(), saga.call("~hold"), saga.now())) {
        skipping.add(attempt);
      }
    }

    assertThat(skipping).isEqualTo(isDefault ? List.of(30, 60) : List.of(30, 60, 70));
  }

  private record Retries(int attempts, Duration time) {}

  /** Fails each attempt after the given latency, until the call is parked or rolled back. */
  private static Retries failUntilItEnds(SagaDriver<String> saga, String call, Duration latency) {
    Instant begin = saga.now();
    for (int attempts = 1; ; attempts++) {
      saga.advanceTimeWithoutTick(latency).reply(call, LOST);
      if (saga.reported() != null || !saga.calls().isEmpty()) {
        return new Retries(attempts, Duration.between(begin, saga.now()));
      }
      while (saga.calls().isEmpty()) {
        saga.wait("the backoff");
      }
    }
  }

  /** Returns an order with this call in flight. */
  private SagaDriver<String> at(String call) {
    var saga = begin(order().then(hold).then(charge).then(ship)).ok("hold");
    return switch (call) {
      case "ship" -> saga.ok("charge");
      case "~hold" -> saga.reply("charge", SagaDriver.NO);
      default -> saga;
    };
  }

  private static SagaBuilder<String> order() {
    return SagaDefinition.named("order", 1, String.class);
  }

  private static SagaDriver<String> begin(SagaBuilder<String> order) {
    return SagaDriver.begin(order.build(), "lamp");
  }
}
