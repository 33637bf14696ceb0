package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.codec.PayloadException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.log.file.FileTransactionLog;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the operations guide's loop that starts undone orders again, and reads stored inputs.
 *
 * <p>A restart that is undone too lies outside the range, so run the loop on the range in which it
 * started to try it once more. The loop skips an input that cannot be decoded, and a new ID that is
 * too long.
 */
@Timeout(300)
class RestartUndoneTest {
  private static final Steps<Integer> STEPS = Step.on(Integer.class);

  private final List<Integer> reserved = new ArrayList<>();
  private boolean isOutage = true;

  /** Orders from 100 on wait for an approval, and the cards of those below 10 are declined. */
  private final SagaDefinition<Integer> order =
      SagaDefinition.named("order", 1, Integer.class)
          .then(STEPS.await("approval", String.class).when((call, n) -> n >= 100))
          .then(STEPS.compensatable("reserve", (call, n) -> reserve(n), (call, n) -> {}))
          .then(
              STEPS.pivot(
                  "charge",
                  (call, n) -> {
                    if (n < 10) {
                      throw new Refusal("declined");
                    }
                  }))
          .build();

  private void reserve(int number) {
    if (isOutage) {
      throw new IllegalStateException("the warehouse is unavailable");
    }
    reserved.add(number);
  }

  // #region restart-undone
  static <I> Map<TxId, String> restartUndone(
      SagaCoordinator sagas,
      SagaDefinition<I> saga,
      Instant from,
      Instant before,
      Predicate<I> isStillWanted)
      throws LogFullException {
    Map<TxId, String> skipped = new LinkedHashMap<>();
    TxQuery undone =
        TxQuery.all().definition(saga.id().name()).undone().startedFrom(from).startedBefore(before);
    List<TxSummary> page = sagas.find(undone, 100);
    for (; !page.isEmpty(); page = sagas.find(undone.after(page.getLast()), 100)) {
      for (TxSummary each : page) {
        try {
          Optional<I> order = sagas.input(saga, each.id()).filter(isStillWanted);
          if (order.isPresent()) {
            sagas.start(saga, new TxId(each.id().value() + "-again"), order.get());
          }
        } catch (IllegalArgumentException | PayloadException unusable) {
          skipped.put(each.id(), unusable.getMessage());
        }
      }
    }
    return skipped;
  }

  // #endregion

  @Test
  void two_runs_start_each_wanted_order_once() throws Exception {
    try (TestSagas test = TestSagas.open(order)) {
      SagaCoordinator sagas = test.coordinator();
      Instant from = test.now();
      IntStream.range(0, 110).forEach(n -> test.run(order, new TxId("order/" + n), n));
      IntStream.range(100, 110)
          .forEach(n -> sagas.cancel(new TxId("order/" + n), "cancelled").join());
      test.advance(Duration.ofMinutes(10));
      Instant before = test.now();
      assertThat(sagas.find(TxQuery.all().undone(), 1_000)).hasSize(110);
      isOutage = false;

      for (int run = 0; run < 2; run++) {
        assertThat(restartUndone(sagas, order, from, before, n -> n < 100)).isEmpty();
        test.advance(Duration.ofMinutes(10));
      }

      assertThat(reserved)
          .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 100).boxed().toList());
      assertThat(sagas.find(TxQuery.all().startedFrom(before), 1_000))
          .hasSize(100)
          .allMatch(each -> each.id().value().matches("order/\\d\\d?-again"));
      assertThat(test.outcome(new TxId("order/9-again"))).isInstanceOf(Outcome.Undone.class);
      assertThat(test.outcome(new TxId("order/10-again"))).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void an_order_that_cannot_be_restarted_is_reported_and_stops_no_other() throws Exception {
    Step<Integer, Void> reserve =
        STEPS.compensatable("reserve", (call, n) -> reserve(n), (call, n) -> {});
    var older = SagaDefinition.named("order", 1, Integer.class).then(reserve).build();
    var newer = SagaDefinition.named("order", 2, Integer.class).then(reserve).build();
    try (TestSagas test = TestSagas.open(older, newer)) {
      SagaCoordinator sagas = test.coordinator();
      Instant from = test.now();
      TxId tooLong = new TxId("b".repeat(125));
      test.run(older, new TxId("a"), 1);
      test.run(newer, tooLong, 2);
      test.run(newer, new TxId("c"), 3);
      test.run(newer, new TxId("d"), 4);
      test.advance(Duration.ofMinutes(10));
      isOutage = false;
      var undecodable =
          SagaDefinition.named("order", 2, Order.class)
              .then(Step.on(Order.class).pivot("reserve", (call, input) -> {}))
              .build();
      assertThat(restartUndone(sagas, undecodable, from, test.now(), any -> true)).hasSize(4);

      assertThat(restartUndone(sagas, newer, from, test.now(), n -> true))
          .containsOnlyKeys(new TxId("a"), tooLong);
      assertThat(restartUndone(sagas, older, from, test.now(), n -> true)).hasSize(3);

      test.advance(Duration.ofMinutes(1));
      assertThat(reserved).containsExactlyInAnyOrder(1, 3, 4);
    }
  }

  record Order(String item) {}

  private static SagaBuilder<Integer> payment(String name, int version) {
    return SagaDefinition.named(name, version, Integer.class)
        .then(STEPS.await("approval", String.class).when((call, amount) -> amount >= 100));
  }

  @Test
  void an_input_is_converted_once_and_only_by_a_migration(@TempDir Path directory)
      throws Exception {
    Codec<Integer> amount = Codec.of(Integer.class);
    var inEuros = payment("payment", 1).build();
    var toCents = Migration.<Integer>from(1).keep("approval").input(amount, amount, n -> n * 100);
    var inCents = payment("payment", 2).migrate(toCents).build();
    TxId ended = new TxId("ended");
    TxId migrated = new TxId("migrated");
    try (var log = FileTransactionLog.open(directory)) {
      try (var sagas = SagaCoordinator.open(log, inEuros)) {
        sagas.run(inEuros, ended, 40);
        sagas.start(inEuros, migrated, 500);
        assertThat(sagas.input(inEuros, migrated)).contains(500);
      }
      try (var sagas = SagaCoordinator.open(log, inCents)) {
        sagas.cancel(migrated, "loads the saga").join();

        assertThat(sagas.input(inCents, ended)).contains(40_00);
        assertThat(sagas.input(inCents, migrated)).contains(500_00);
        assertThat(sagas.input(inCents, new TxId("unknown"))).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> sagas.input(inEuros, migrated));
        for (var other : List.of(payment("payment", 2).build(), payment("refund", 1).build())) {
          assertThatIllegalArgumentException()
              .isThrownBy(() -> sagas.input(other, ended))
              .withMessageStartingWith("id: ended is saga:payment v1 (expected: " + other.id());
        }
      }
    }
  }
}
