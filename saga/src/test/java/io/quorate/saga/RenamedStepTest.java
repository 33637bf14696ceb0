package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.internal.tx.stored.CurrentVersion;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.machine.UnreadableHistoryException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the idempotency keys of a step that a migration renames from "hold" to "keep". A step that
 * may have run must keep its old key, so that its participant can deduplicate the call. A legacy
 * migration record does not list such steps, so the key that was used can be ambiguous.
 */
class RenamedStepTest {
  private final Steps<String> steps = Step.on(String.class);
  private final List<String> keys = new ArrayList<>();
  private final SagaDefinition<String> v1 = order(1, "hold").build();
  private final SagaDefinition<String> v2 =
      order(2, "keep")
          .migrate(Migration.<String>from(1).keep("check", "pay").rename("hold", "keep"))
          .build();

  private SagaBuilder<String> order(int version, String name) {
    Step.Work<String> note = (call, input) -> keys.add(call.key());
    return SagaDefinition.named("order", version, String.class)
        .then(steps.compensatable("check", note, note))
        .then(steps.compensatable(name, note, note))
        .then(steps.pivot("pay", note));
  }

  /** Rewrites the migration record in the legacy format, and recovers the saga. */
  private static void recoverFromLegacyRecord(SagaDriver<String> saga)
      throws UnreadableHistoryException {
    for (LogRecord old : List.copyOf(saga.records().subList(1, saga.records().size()))) {
      List<SagaFact> facts =
          FactCodec.decode(old.body(), 0).stream()
              .map(fact ->
                  fact instanceof SagaFact.Migrated migrated
                      ? migrated.keepingKeys(List.of())
                      : fact)
              .toList();
      saga.records()
          .set(
              old.seq(),
              new LogRecord(
                  old.tx(),
                  old.seq(),
                  old.kind(),
                  old.force(),
                  old.due(),
                  old.locks(),
                  FactCodec.encode(new byte[0], facts)));
    }
    saga.crash(/* keepLazy= */ true);
  }

  @Test
  void action_and_compensation_keep_the_old_name() {
    var saga =
        SagaDriver.begin(v1, "lamp").ok("check").crash(/* keepLazy= */ true, v2).perform("keep");

    saga.crash(/* keepLazy= */ true).reply("pay", SagaDriver.NO).perform("~keep");

    assertThat(keys).containsExactly("tx/1#hold/TRY", "tx/1#hold/CANCEL");
    assertThat(CurrentVersion.of(saga.records())).isEqualTo(v2.id());
  }

  @Test
  void a_step_whose_lazy_result_was_lost_keeps_the_old_name() {
    var lazy = order(1, "hold").durability(Durability.START_DURABLE).build();

    SagaDriver.begin(lazy, "lamp")
        .ok("check")
        .perform("hold")
        .crash(/* keepLazy= */ false, v2)
        .ok("check")
        .perform("keep");

    assertThat(keys).containsExactly("tx/1#hold/TRY", "tx/1#hold/TRY");
  }

  @Test
  void after_a_legacy_migration_the_compensation_parks_and_a_retry_uses_both_names()
      throws Exception {
    var saga = SagaDriver.begin(v1, "lamp").ok("check").crash(/* keepLazy= */ true, v2).ok("keep");
    recoverFromLegacyRecord(saga);

    saga.reply("pay", SagaDriver.NO);
    assertThat(saga.reported(Outcome.Parked.class).why()).contains("as hold or as keep");
    saga.resolve("keep", Resolution.Action.RETRY)
        .crash(/* keepLazy= */ true)
        .perform("~keep")
        .ok("~check");

    assertThat(keys).containsExactly("tx/1#keep/CANCEL", "tx/1#hold/CANCEL");
    assertThat(saga.reported()).isInstanceOf(Outcome.Undone.class);
  }

  @Test
  void after_a_legacy_migration_the_action_is_not_repeated_without_an_operator() throws Exception {
    var saga = SagaDriver.begin(v1, "lamp").ok("check").crash(/* keepLazy= */ true, v2);
    recoverFromLegacyRecord(saga);

    assertThat(saga.calls()).isEmpty();
    saga.resolve("keep", Resolution.Action.RETRY)
        .perform("keep")
        .clearReported()
        .reply("pay", SagaDriver.NO);

    assertThat(keys).containsExactly("tx/1#hold/TRY");
    assertThat(saga.reported(Outcome.Parked.class).why()).contains("under each name");
  }

  @Test
  void a_step_that_was_done_before_a_legacy_migration_keeps_the_old_name() throws Exception {
    var saga = SagaDriver.begin(v1, "lamp").ok("check").ok("hold").crash(/* keepLazy= */ true, v2);
    recoverFromLegacyRecord(saga);

    saga.reply("pay", SagaDriver.NO).perform("~keep");

    assertThat(keys).containsExactly("tx/1#hold/CANCEL");
  }

  @Test
  void a_retired_step_is_compensated_after_a_second_migration() {
    var check = v1.steps().get(0);
    var pay = v1.steps().get(2);
    var retiring = Migration.<String>from(1).keep("check", "pay").retire(v1.steps().get(1));
    var second =
        SagaDefinition.named("order", 2, String.class)
            .then(check)
            .then(pay)
            .migrate(retiring)
            .build();
    var third =
        SagaDefinition.named("order", 3, String.class)
            .then(check)
            .then(pay)
            .migrate(retiring)
            .migrate(Migration.<String>from(2).keep("check", "pay"))
            .build();
    var saga =
        SagaDriver.begin(v1, "lamp")
            .ok("check")
            .ok("hold")
            .crash(/* keepLazy= */ true, second)
            .crash(/* keepLazy= */ true, third);

    saga.reply("pay", SagaDriver.NO).ok("~check").perform("~hold");

    assertThat(keys).containsExactly("tx/1#hold/CANCEL");
  }

  @Test
  void a_retired_step_whose_lazy_result_was_lost_is_compensated() {
    var lazy = order(1, "hold").durability(Durability.START_DURABLE).build();
    var retiring =
        SagaDefinition.named("order", 2, String.class)
            .then(v1.steps().get(0))
            .then(v1.steps().get(2))
            .migrate(Migration.<String>from(1).keep("check", "pay").retire(v1.steps().get(1)))
            .build();
    var saga =
        SagaDriver.begin(lazy, "lamp")
            .ok("check")
            .perform("hold")
            .crash(/* keepLazy= */ false, retiring);

    saga.ok("check")
        .crash(/* keepLazy= */ true)
        .reply("pay", SagaDriver.NO)
        .crash(/* keepLazy= */ true)
        .ok("~check")
        .perform("~hold");

    assertThat(keys).containsExactly("tx/1#hold/TRY", "tx/1#hold/CANCEL");
  }

  @Test
  void the_backoff_of_a_retired_compensation_does_not_keep_a_parked_saga_due() {
    var retiring =
        SagaDefinition.named("order", 2, String.class)
            .then(v1.steps().get(0))
            .then(v1.steps().get(2))
            .migrate(Migration.<String>from(1).keep("check", "pay").retire(v1.steps().get(1)))
            .build();
    var saga = SagaDriver.begin(v1, "lamp").ok("check").ok("hold").reply("pay", SagaDriver.NO);
    saga.reply("~hold", new Verdict.Unknown("timeout")).crash(/* keepLazy= */ true, retiring);

    saga.reply("~check", SagaDriver.NO);

    assertThat(saga.records().getLast().kind()).isEqualTo(LogRecord.Kind.PARK);
  }
}
