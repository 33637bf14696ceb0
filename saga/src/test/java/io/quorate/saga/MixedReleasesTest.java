package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.internal.tx.host.Platform;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.machine.RequestRefusedException;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.core.tx.runtime.ReusedIdException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Signals, replies and migrations while instances run different versions of a definition. */
@Tag("integration")
class MixedReleasesTest extends LongRunning {
  /** The payload type of an old release, which rejects the value that a newer one has added. */
  private static final Codec<String> NARROW =
      Codec.of(
          "narrow",
          Codec.string()::encode,
          bytes -> {
            String value = new String(bytes, UTF_8);
            if (value.equals("escalated")) {
              throw new IllegalArgumentException("unknown constant");
            }
            return value;
          });

  private final Step<String, String> review = steps.await("review", String.class, FORTNIGHT);
  private final Step<String, String> audit = steps.await("audit", String.class, FORTNIGHT);
  private final SagaDefinition<String> v1 = saga(1, approval, audit);
  private final SagaDefinition<String> v2 =
      migrating(
          Migration.<String>from(1)
              .rename("approval", "review")
              .keep("audit")
              .input(Codec.string(), Codec.string(), input -> input + "s"),
          List.of(review, audit));
  private final SagaDefinition<String> v3 =
      migrating(
          Migration.<String>from(2).keep("review", "audit").add("pay"),
          List.of(review, audit, pay));

  private SagaDefinition<String> migrating(Migration<String> migration, List<Step<String, ?>> all) {
    var builder = SagaDefinition.named(v1.id().name(), migration.from() + 1, String.class);
    for (Step<String, ?> step : all) {
      builder = builder.then(step);
    }
    return builder.migrate(migration).build();
  }

  /** Opens an instance of another release that can send signals, but never runs sagas. */
  private SagaCoordinator standby(SagaDefinition<?> saga) {
    Platform neverReady =
        new Platform() {
          @Override
          public void whenReady(Runnable join) {}
        };
    return opened(
        SagaCoordinator.share(
            (JoinableLog) ownersLog(), neverReady.configure(Replicas.CONFIG), saga));
  }

  /**
   * Waits until the saga has been loaded twice more, which shows that at least one attempt to
   * deliver the stored message has finished.
   */
  private void awaitRedeliveries() {
    events.clear();
    await()
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          advance(Duration.ZERO);
          return events.stream().filter(TxEvent.Recovered.class::isInstance).count() >= 2;
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"STANDBY", "REPLICAS"})
  void an_old_release_applies_the_signal_for_a_renamed_step(Setup setup) throws Exception {
    start(setup, v1);

    standby(v2).signal(ID, review, "yes");
    sender().signal(ID, audit, "fine");

    assertThat(awaitResult(approval)).contains("yes");
  }

  @ParameterizedTest
  @EnumSource(names = {"STANDBY", "REPLICAS"})
  void the_signal_for_an_added_step_waits_for_the_release_that_has_it(Setup setup)
      throws Exception {
    var added =
        migrating(
            Migration.<String>from(1).keep("approval").add("audit"), List.of(approval, audit));
    start(setup, saga(1, approval));
    standby(added).signal(ID, audit, "fine");
    awaitRedeliveries();

    restart(added);
    advance(SignalRelay.RETRY_AFTER);
    sender().signal(ID, approval, "yes");

    assertThat(awaitResult(audit)).contains("fine");
  }

  @ParameterizedTest
  @EnumSource(names = {"H2", "STANDBY", "REPLICAS"})
  void an_unreadable_signal_parks_its_expired_wait_until_a_release_can_read_it(Setup setup)
      throws Exception {
    start(setup, saga(1, hold, steps.await("approval", NARROW, FORTNIGHT)));
    awaitWaiting(ID);
    standby(saga(1, hold, approval)).signal(ID, approval, "escalated");

    advance(FORTNIGHT);
    assertThat(awaitOutcome(ID)).asString().contains("Parked", "can read the signal");
    restart(saga(1, hold, approval));
    advance(SignalRelay.RETRY_AFTER);

    await().until(() -> awaitOutcome(ID) instanceof Outcome.Done);
    assertThat(awaitResult(approval)).contains("escalated");
    assertThat(calls).containsExactly("hold");
  }

  @ParameterizedTest
  @EnumSource(names = {"H2", "STANDBY", "REPLICAS"})
  void an_unreadable_reply_waits_for_a_release_that_can_read_it(Setup setup) throws Exception {
    Step.Work<String> send = (call, order) -> calls.add(call.key());
    var wide = steps.pivotRequest("check", String.class, send).replyTimeout(FORTNIGHT);
    start(setup, saga(1, steps.pivotRequest("check", NARROW, send).replyTimeout(FORTNIGHT)));
    awaitWaiting(ID);
    assertThat(sender().reply(calls.getFirst(), new Verdict.Ok("escalated".getBytes(UTF_8))))
        .isTrue();
    awaitRedeliveries();

    restart(saga(1, wide));
    advance(SignalRelay.RETRY_AFTER);

    assertThat(awaitResult(wide)).contains("escalated");
    assertThat(calls).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void a_saga_is_migrated_from_its_current_version(Setup setup) throws Exception {
    start(setup, v1);
    restart(v2);
    owner().signal(ID, review, "yes");

    restart(v3);
    owner().start(v3, ID, "lamps");
    sender().signal(ID, audit, "fine");

    assertThat(awaitResult(review)).contains("yes");
    assertThat(calls).containsExactly("pay");
    assertThatThrownBy(() -> owner().run(v3, ID, "desks")).isInstanceOf(ReusedIdException.class);
  }

  @ParameterizedTest
  @EnumSource
  void a_migrated_saga_wakes_although_its_first_version_is_registered_again(Setup setup)
      throws Exception {
    start(setup, v1);
    restart(v2);
    owner().signal(ID, review, "yes");

    restart(v1, v3);
    advance(FORTNIGHT);

    assertThat(awaitOutcome(ID)).asString().contains("Undone", "audit timed out");
  }

  @Test
  void a_new_name_reaches_a_saga_whose_old_version_is_still_registered() {
    try (TestSagas sagas = TestSagas.open(v1, v2, v3)) {
      sagas.run(v1, ID, "lamp");
      sagas.signal(ID, review, "yes");

      assertThat(sagas.signal(ID, audit, "fine")).isInstanceOf(Outcome.Done.class);
    }
  }

  @Test
  void a_repeated_signal_is_not_refused_by_a_release_that_cannot_translate_its_name()
      throws Exception {
    start(Setup.H2, v1);
    sender().signal(ID, approval, "yes");
    SagaCoordinator newest = standby(v3);

    assertThatThrownBy(() -> newest.signal(ID, review, "yes"))
        .isInstanceOf(IndeterminateException.class);
    assertThatThrownBy(() -> newest.signal(ID, review, "no"))
        .isInstanceOf(RequestRefusedException.class);
    sender().signal(ID, audit, "fine");
    assertThat(awaitResult(approval)).contains("yes");
    newest.signal(ID, review, "yes");
  }

  @Test
  void a_repeated_signal_for_an_added_step_is_accepted_by_a_release_without_that_step()
      throws Exception {
    var added =
        migrating(
            Migration.<String>from(1).keep("approval").add("audit"), List.of(approval, audit));
    start(Setup.H2, saga(1, approval));
    standby(added).signal(ID, audit, "fine");

    sender().signal(ID, audit, "fine");
    try (Connection connection = source().getConnection()) {
      connection.setAutoCommit(false);
      sender().signalWithin(ID, audit, "fine", connection);
    }

    assertThatThrownBy(() -> sender().signal(ID, audit, "poor"))
        .isInstanceOf(RequestRefusedException.class);
  }

  @Test
  void an_unreadable_reply_is_ignored_if_its_saga_ends_during_the_call() throws Exception {
    Step.Work<String> send = (call, order) -> calls.add(call.key());
    var saga = saga(1, steps.pivotRequest("check", NARROW, send).replyTimeout(FORTNIGHT));
    start(Setup.REPLICAS, saga);
    awaitWaiting(ID);
    Scheduler system = Scheduler.system();
    InvocationHandler endsSagaAfterRefusal =
        (proxy, method, arguments) -> {
          try {
            return method.invoke(system, arguments);
          } catch (InvocationTargetException refused) {
            owner().reply(calls.getFirst(), new Verdict.No("declined"));
            throw refused.getCause();
          }
        };
    Platform slow =
        new Platform() {
          @Override
          public Scheduler scheduler() {
            return (Scheduler)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Scheduler.class},
                    endsSagaAfterRefusal);
          }
        };
    var consumer =
        opened(
            SagaCoordinator.share(
                (JoinableLog) ownersLog(), slow.configure(Replicas.CONFIG), saga));

    assertThat(consumer.reply(calls.getFirst(), new Verdict.Ok("escalated".getBytes(UTF_8))))
        .isTrue();
    assertThat(awaitOutcome(ID)).isInstanceOf(Outcome.Undone.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"STANDBY", "REPLICAS"})
  void messages_for_a_version_that_was_rolled_back_are_stored(Setup setup) throws Exception {
    var check =
        steps
            .pivotRequest("check", String.class, (call, order) -> calls.add(call.key()))
            .replyTimeout(FORTNIGHT);
    start(setup, saga(2, check, approval));
    awaitWaiting(ID);

    restart(v1);
    assertThat(owner().reply(calls.getFirst(), new Verdict.Ok("fine".getBytes(UTF_8)))).isTrue();
    owner().signal(ID, approval, "yes");
    restart(saga(2, check, approval));
    advance(SignalRelay.RETRY_AFTER);

    assertThat(awaitResult(check)).contains("fine");
  }

  @Test
  void signals_that_no_replica_can_run_do_not_fill_the_inbox() throws Exception {
    var rolledBack = saga(2, approval);
    deploy(Setup.REPLICAS, v1);
    sender().close();
    SagaCoordinator newer = standby(rolledBack);
    try (Connection local = source().getConnection();
        Statement count = local.createStatement()) {
      local.setAutoCommit(false);
      for (int i = 0; i < 400; i++) {
        newer.startWithin(rolledBack, new TxId("stuck/" + i), "lamp", local);
        newer.signalWithin(new TxId("stuck/" + i), approval, "yes", local);
      }
      owner().startWithin(v1, ID, "lamp", local);
      owner().signalWithin(ID, approval, "yes", local);
      owner().signalWithin(ID, audit, "fine", local);
      local.commit();

      assertThat(awaitResult(audit)).contains("fine");
      try (ResultSet rows =
          count.executeQuery("select count(*) from tx_inbox where tx like 'stuck/%'")) {
        rows.next();
        assertThat(rows.getInt(1)).isLessThanOrEqualTo(3 * 64); // The limit and two batches.
      }
    }
  }

  @Test
  void a_release_that_cannot_decode_the_input_accepts_a_signal() throws Exception {
    deploy(Setup.REPLICAS, saga(1, approval));
    owner().start(saga(1, approval), ID, "escalated");

    standby(SagaDefinition.named(v1.id().name(), 1, NARROW).then(approval).build())
        .signal(ID, approval, "yes");

    assertThat(awaitResult(approval)).contains("yes");
  }

  @Test
  void a_second_value_is_refused_although_the_saga_skipped_the_version_of_the_first()
      throws Exception {
    var second =
        migrating(
            Migration.<String>from(1).keep("approval").add("audit"), List.of(approval, audit));
    var third =
        SagaDefinition.named(v1.id().name(), 3, String.class)
            .then(approval)
            .then(review)
            .migrate(Migration.<String>from(1).keep("approval").add("review"))
            .migrate(Migration.<String>from(2).keep("approval").rename("audit", "review"))
            .build();
    start(Setup.REPLICAS, saga(1, approval));

    standby(second).signal(ID, audit, "yes");

    assertThatThrownBy(() -> standby(third).signal(ID, review, "no"))
        .isInstanceOf(RequestRefusedException.class)
        .hasMessageContaining("different value");
  }
}
