package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls for which {@link StepContext#isRepeat} is true. */
final class RepeatTest {
  private static final ExternalApi API =
      ExternalApi.defaults()
          .withSettling(true)
          .withOwnClient(true)
          .withKeyLifetime(Duration.ofDays(1));

  private final Steps<String> steps = Step.on(String.class);
  private final List<Boolean> seen = new ArrayList<>();
  private final Step.Work<String> note = (call, input) -> seen.add(call.isRepeat());

  private Step<String, ?> step(String name) {
    return steps.compensatable(name, note, note);
  }

  private static SagaBuilder<String> order(int version) {
    return SagaDefinition.named("order", version, String.class);
  }

  private boolean isRepeat(SagaDriver<String> saga, String call) {
    seen.clear();
    saga.perform(call);
    return seen.getFirst();
  }

  @ParameterizedTest
  @CsvSource({"pay, false", "pay, true", "inner/pay, true"})
  void only_a_first_request_is_no_repeat(String pay, boolean isExternal) {
    var plain = order(1).then(isExternal ? step("pay").external(API) : step("pay")).build();
    var definition =
        pay.equals("pay") ? plain : order(1).nested("inner", plain, (call, input) -> input).build();
    Supplier<SagaDriver<String>> saga = () -> SagaDriver.begin(definition, "lamp");

    assertThat(isRepeat(saga.get(), pay)).isFalse();
    assertThat(
            isRepeat(saga.get().reply(pay, Verdict.Unknown.notSent("down")).wait("backoff"), pay))
        .isFalse();
    assertThat(isRepeat(saga.get().crash(false), pay)).isTrue();
    assertThat(isRepeat(saga.get().cancel().ok(pay), "~" + pay)).isTrue();
    assertThat(
            isRepeat(saga.get().cancel().reply(pay, SagaDriver.LOST), isExternal ? pay : "~" + pay))
        .isTrue();
    for (Verdict first :
        List.of(
            SagaDriver.LOST,
            Verdict.Unknown.inProgress("busy"),
            new Verdict.Ongoing(Duration.ofSeconds(1)),
            new Verdict.Ongoing(Duration.ofHours(1)))) {
      assertThat(isRepeat(saga.get().reply(pay, first).wait("the next call"), pay))
          .as("after %s", first)
          .isTrue();
    }
  }

  @Test
  void a_crash_does_not_affect_the_later_steps_of_a_durable_saga() {
    var saga = SagaDriver.begin(order(1).then(step("stock")).then(step("pay")).build(), "lamp");

    assertThat(isRepeat(saga.crash(false).ok("stock"), "pay")).isFalse();
  }

  @Test
  void a_step_that_is_renamed_or_postponed_keeps_its_doubt() {
    var first = order(1).then(step("pay")).build();
    var rename = Migration.<String>from(1).rename("pay", "charge");
    var renamed = order(2).then(step("charge")).migrate(rename).build();
    var postponed =
        order(2).then(step("check")).then(step("charge")).migrate(rename.add("check")).build();

    assertThat(isRepeat(SagaDriver.begin(first, "lamp").crash(true, renamed), "charge")).isTrue();
    assertThat(
            isRepeat(SagaDriver.begin(first, "lamp").crash(true, postponed).ok("check"), "charge"))
        .isTrue();
  }

  @Test
  void the_items_of_a_list_that_a_crash_has_lost_are_repeats() {
    var definition =
        order(1)
            .durability(Durability.START_DURABLE)
            .then(step("check"))
            .forEachComputed("line", (call, input) -> List.of("a"), step("hold"))
            .build();
    var saga = SagaDriver.begin(definition, "lamp").crash(false).ok("check");

    assertThat(isRepeat(saga, saga.calls().iterator().next())).isTrue();
  }
}
