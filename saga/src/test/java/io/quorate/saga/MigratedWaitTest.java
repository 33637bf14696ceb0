package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waits and stored signals across a migration. */
@Tag("integration")
class MigratedWaitTest extends LongRunning {
  private final Step<String, Void> pause = steps.sleep("pause", Duration.ofDays(1));
  private final SagaBuilder<String> next = SagaDefinition.named("order", 2, String.class);
  private final Migration<String> migration = Migration.from(1);

  @Test
  void an_undelivered_signal_beats_the_timeout_of_its_renamed_step() throws Exception {
    start(Setup.H2, saga(1, approval));
    try (Connection connection = source().getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      sender().signalWithin(ID, approval, "yes", connection);
      // Hides the signal from the relay, so that only the timeout can find it.
      statement.execute("update tx_signal set due = due * 2");
      connection.commit();
    }

    restart(
        next.then(approval.at("consent")).migrate(migration.rename("approval", "consent")).build());
    advance(FORTNIGHT);

    assertThat(awaitResult(approval.at("consent"))).contains("yes");
  }

  @Test
  void a_signal_under_the_old_name_reaches_a_renamed_step() throws Exception {
    start(Setup.H2, saga(1, approval));
    restart(
        next.then(approval.at("consent")).migrate(migration.rename("approval", "consent")).build());

    sender().signal(ID, approval, "yes");

    assertThat(awaitResult(approval.at("consent"))).contains("yes");
    sender().signal(ID, approval, "yes");
    assertRefused("no", "a different value");
  }

  @Test
  void a_renamed_step_keeps_its_keys_only_if_it_has_begun() throws Exception {
    Step.Work<String> note = (call, input) -> calls.add(call.key());
    var first = steps.compensatable("first", note, note);
    var second = steps.compensatable("second", note, note);
    var refuses =
        steps.pivot(
            "refuses",
            (call, input) -> {
              throw new Refusal("no");
            });
    start(Setup.H2, saga(1, first, approval, second, refuses));
    awaitWaiting(ID);

    restart(
        next.then(first.at("one"))
            .then(approval)
            .then(second.at("two"))
            .then(refuses)
            .migrate(
                migration
                    .rename("first", "one")
                    .rename("second", "two")
                    .keep("approval", "refuses"))
            .build());
    sender().signal(ID, approval, "yes");

    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Undone.class);
    assertThat(calls)
        .containsExactly(
            "order/1#first/TRY", "order/1#two/TRY", "order/1#two/CANCEL", "order/1#first/CANCEL");
  }

  @Test
  void a_reply_reaches_an_item_of_a_renamed_list() throws Exception {
    Step.Work<String> note = (call, input) -> calls.add(call.key());
    var request = steps.request("ask", String.class, note, (call, input, result) -> {});
    start(
        Setup.H2,
        SagaDefinition.named("order", 1, String.class).forEach("line", List::of, request).build());
    awaitWaiting(ID);
    restart(
        next.forEach("item", List::of, request).migrate(migration.rename("line", "item")).build());

    sender().reply(calls.getFirst(), new Verdict.Ok(request.codec().encode("receipt")));

    assertThat(awaitResult(request.at("item/0"))).contains("receipt");
    assertThat(calls).containsOnly("order/1#line/0/TRY");
  }

  @Test
  void signals_for_sagas_that_no_replica_can_run_do_not_hold_up_the_others() throws Exception {
    Replicas replicas = opened(new Replicas(server()));
    var withdrawn = SagaDefinition.named("withdrawn", 1, String.class).then(approval).build();
    List<TxId> stranded = IntStream.range(0, 70).mapToObj(n -> replicas.id("old-" + n)).toList();
    try (SagaCoordinator old = replicas.start(withdrawn).sagas()) {
      for (TxId id : stranded) {
        old.start(withdrawn, id, "lamp");
      }
    }
    var order = saga(1, approval);
    SagaCoordinator sagas = replicas.start(order).sagas();
    TxId id = replicas.id("new");
    sagas.start(order, id, "lamp");

    for (List<TxId> batch : List.of(stranded, List.of(id))) {
      try (Connection connection = server().getConnection()) {
        connection.setAutoCommit(false);
        batch.forEach(each -> sagas.signalWithin(each, approval, "yes", connection));
        connection.commit();
      }
    }

    assertThat(sagas.run(order, id, "lamp")).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void an_expired_timer_behind_an_added_wait_does_not_keep_the_saga_due() throws Exception {
    start(Setup.H2, saga(1, pause));
    restart(
        next.then(approval).then(pause).migrate(migration.keep("pause").add("approval")).build());

    advance(Duration.ofDays(1));
    await().until(() -> ownersLog().read(ID).size() > 1);

    assertThat(ownersLog().read(ID).getLast().due())
        .isAfter(ownersLog().now().plus(Duration.ofDays(13)));
  }

  @Test
  void a_release_that_cannot_decode_a_stored_signal_leaves_the_saga_to_the_old_one()
      throws Exception {
    var old = saga(1, pause, approval);
    start(Setup.H2, old);
    sender().signal(ID, approval, "yes");

    restart(
        next.then(pause)
            .then(steps.await("approval", Long.class, FORTNIGHT))
            .migrate(migration.keep("pause", "approval"))
            .build());
    assertThatThrownBy(() -> owner().cancel(ID, "loads it").join())
        .hasMessageContaining("cannot be read");
    restart(old);
    advance(Duration.ofDays(1));

    assertThat(awaitResult(approval)).contains("yes");
  }
}
