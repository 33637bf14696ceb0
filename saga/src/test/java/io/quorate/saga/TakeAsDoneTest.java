package io.quorate.saga;

import static io.quorate.core.tx.machine.Resolution.Action.TAKE_AS_DONE;
import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.tx.admin.AdminException;
import io.quorate.core.internal.tx.admin.Command;
import io.quorate.core.internal.tx.console.Timeline;
import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.ResolutionRefusedException;
import io.quorate.core.tx.runtime.Operator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator who takes a step as done supplies its result, if it has one. */
final class TakeAsDoneTest extends Running {
  private final List<String> billed = new ArrayList<>();
  private final Step<String, Void> charge = steps.pivot("charge", (call, order) -> {});
  private TestSagas sagas;

  private static String fail(StepContext call, String order) throws IOException {
    throw new IOException("HTTP 500");
  }

  private Operator park(SagaDefinition<String> saga) {
    sagas = opened(TestSagas.open(saga));
    sagas.run(saga, ID, "lamp");
    sagas.advance(ofDays(2));
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class);
    return sagas.coordinator().operator();
  }

  private Operator parkCoupon(boolean isWait) {
    Step<String, String> coupon =
        isWait
            ? steps.await("coupon", String.class, ofDays(1))
            : steps.retriable("coupon", String.class, TakeAsDoneTest::fail).retry(Retry.never());
    Step.Work<String> bill =
        (call, order) -> billed.add(call.optionalResult(coupon).orElse("full"));
    return park(saga(1, charge, coupon, steps.retriable("bill", bill)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_step_or_wait_with_a_result_stays_parked_until_it_gets_one(boolean isWait) {
    Operator operator = parkCoupon(isWait);

    assertThatThrownBy(() -> operator.resolve(ID, new Resolution("coupon", TAKE_AS_DONE, "a", "b")))
        .isInstanceOf(ResolutionRefusedException.class)
        .hasMessageContaining("TAKE_AS_DONE of coupon: the step has a result");
    assertThat(operator.resolveAll(any -> true, TAKE_AS_DONE, "ann", "88")).isZero();
    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Parked.class);

    operator.takeAsDone(ID, "coupon", Codec.string().encode("10 %"), "ann", "88");

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
    assertThat(billed).containsExactly("10 %");
  }

  /** The operator API, the Actuator and the console all run this command. */
  @Test
  void a_request_without_the_result_gets_409() {
    Operator operator = parkCoupon(false);
    var command =
        new Command(
            ID, Timeline.Action.TAKE_AS_DONE, Optional.of("coupon"), Optional.empty(), "a", "b");

    assertThatThrownBy(() -> command.run(operator))
        .isInstanceOfSatisfying(
            AdminException.class, refused -> assertThat(refused.status()).isEqualTo(409));
  }

  @Test
  void a_parked_list_is_skipped_without_a_result() {
    Operator operator =
        park(
            SagaDefinition.named("order", 1, String.class)
                .then(charge)
                .<String>forEachComputed(
                    "parcels",
                    (call, order) -> {
                      throw new IllegalStateException("no address");
                    },
                    steps.retriable("parcel", String.class, TakeAsDoneTest::fail))
                .build());

    assertThat(operator.resolveAll(any -> true, TAKE_AS_DONE, "ann", "88")).isOne();

    assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
  }
}
