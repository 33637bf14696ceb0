package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.remote.http.TxConsole;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two operators act on one waiting saga, each through the console of another instance. */
final class TwoOperatorsTest extends LongRunning {
  private static ConsoleClient.Reply signal(SagaCoordinator instance, String user)
      throws IOException {
    String fields = "'id':'%s','action':'SIGNAL','step':'approval','why':'T-1','text':'%s'";
    return console(instance).act(fields.formatted(ID, user), Map.of("User", user));
  }

  private static ConsoleClient.Reply cancel(SagaCoordinator instance, String user)
      throws IOException {
    String fields = "'id':'%s','action':'CANCEL','step':'','why':'T-1'".formatted(ID);
    return console(instance).act(fields, Map.of("User", user));
  }

  private static ConsoleClient console(SagaCoordinator instance) {
    return new ConsoleClient(
        TxConsole.builder()
            .coordinator("shop", instance::operator)
            .authorizer(caller -> caller.header("User"))
            .build());
  }

  /** Starts a saga, and restarts all instances while it waits, so that it is only in the log. */
  private void startDormant(Setup setup) throws Exception {
    var order = saga(1, hold, approval, pay);
    start(setup, order);
    awaitWaiting(ID);
    restart(order);
  }

  @ParameterizedTest
  @EnumSource(names = {"FILE", "H2", "REPLICAS"})
  void the_second_signal_with_another_value_is_rejected(Setup setup) throws Exception {
    startDormant(setup);

    assertThat(signal(owner(), "on-call").status()).isEqualTo(200);
    assertRejected(signal(sender(), "support"));
    assertThat(awaitResult(approval)).contains("on-call");
    assertRejected(signal(sender(), "support"));
  }

  @ParameterizedTest
  @EnumSource(names = {"FILE", "H2", "REPLICAS"})
  void of_two_concurrent_signals_only_the_stored_one_succeeds(Setup setup) throws Exception {
    startDormant(setup);

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var replies =
          Map.of(
              "on-call", threads.submit(() -> signal(owner(), "on-call")),
              "support", threads.submit(() -> signal(sender(), "support")));

      String winner = awaitResult(approval).orElseThrow();
      assertThat(replies.get(winner).get().status()).isEqualTo(200);
      assertRejected(replies.get(winner.equals("support") ? "on-call" : "support").get());
    }
  }

  private static void assertRejected(ConsoleClient.Reply reply) {
    assertThat(reply.body()).contains("it was already sent with a different value");
    assertThat(reply.status()).isEqualTo(409);
  }

  @ParameterizedTest
  @EnumSource(names = {"FILE", "H2", "REPLICAS"})
  void of_two_concurrent_cancellations_only_the_recorded_one_succeeds(Setup setup)
      throws Exception {
    startDormant(setup);

    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var replies =
          Map.of(
              "on-call", threads.submit(() -> cancel(owner(), "on-call")),
              "support", threads.submit(() -> cancel(sender(), "support")));

      awaitOutcome(ID);
      boolean hasSupportWon = console(owner()).show(ID.value()).contains("'by':'support'");
      assertThat(replies.get(hasSupportWon ? "support" : "on-call").get().status()).isEqualTo(200);
      ConsoleClient.Reply loser = replies.get(hasSupportWon ? "on-call" : "support").get();
      assertThat(loser.body()).contains("its rollback has already been decided");
      assertThat(loser.status()).isEqualTo(409);
    }
  }

  @Test
  void a_coordinator_without_the_definition_reports_the_result_of_its_cancellation()
      throws Exception {
    startDormant(Setup.REPLICAS);
    var refund = SagaDefinition.named("refund", 1, String.class).then(pay).build();

    try (var other = SagaCoordinator.share((JoinableLog) ownersLog(), Replicas.CONFIG, refund)) {
      assertThat(cancel(other, "support").status()).isEqualTo(200);
      assertThat(awaitOutcome(ID))
          .isEqualTo(new Outcome.Undone<>(ID, "cancelled: T-1 (by support)"));
      assertThat(cancel(other, "on-call").body()).contains("its rollback has already been decided");
    }
  }

  @Test
  void actions_are_reported_correctly_when_they_rename_their_step() throws Exception {
    Step<String, Void> pause = steps.sleep("pause", FORTNIGHT);
    String move = "'id':'%s','action':'MOVE_TIMER','step':'pause','why':'T-1','until':'%s'";
    start(Setup.H2, saga(1, pause, approval));
    Instant until = awaitWaiting(ID);
    console(owner()).act(move.formatted(ID, until.plusSeconds(60)), Map.of("User", "on-call"));
    restart(
        SagaDefinition.named("order", 2, String.class)
            .then(pause.at("delay"))
            .then(approval.at("consent"))
            .migrate(
                Migration.<String>from(1).rename("pause", "delay").rename("approval", "consent"))
            .build());

    String later = move.formatted(ID, until.plusSeconds(120));
    assertThat(console(owner()).act(later, Map.of("User", "support")).status()).isEqualTo(200);
    assertThat(console(owner()).act(later, Map.of("User", "on-call")).status()).isEqualTo(409);
    assertThat(signal(owner(), "support").status()).isEqualTo(200);
    assertThat(signal(owner(), "support").status()).isEqualTo(409);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_cancellation_on_another_replica_records_its_operator(boolean isDormant) throws Exception {
    if (isDormant) {
      startDormant(Setup.REPLICAS);
    } else {
      var gate = new ReplicaScenarios.Gate("hold");
      start(Setup.REPLICAS, saga(1, steps.compensatable("hold", gate, (call, input) -> {}), pay));
      gate.reached.get();
    }

    sender().operator().cancel(ID, "support", "T-1");

    assertThat(awaitOutcome(ID)).isEqualTo(new Outcome.Undone<>(ID, "cancelled: T-1 (by support)"));
    assertThat(console(owner()).show(ID.value())).contains("'by':'support'");
  }
}
