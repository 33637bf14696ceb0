package io.quorate.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.core.tx.commitment.Terms;
import io.quorate.core.tx.log.TxHead;
import io.quorate.core.tx.machine.Resolution;
import io.quorate.core.tx.remote.http.TxConsole;
import io.quorate.core.tx.runtime.Operator;
import io.quorate.core.tx.runtime.ReusedIdException;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import io.quorate.twopc.TwoPhaseCoordinator;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;

/** The starter's three coordinators share one log, and each knows only its own kind. */
@Tag("extended")
@Timeout(300)
class OwnKindTest {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final TxId SAGA = new TxId("0-saga");
  private static final TxId TCC = new TxId("0-tcc");

  private static final SagaDefinition<String> ORDER =
      SagaDefinition.named("order", 1, String.class)
          .then(
              Step.on(String.class)
                  .retriable(
                      "ship",
                      (_, _) -> {
                        throw new IOException("warehouse closed");
                      })
                  .retry(Retry.never()))
          .build();

  private static final Participant<String, String> CREDIT =
      Participant.named("credit", Codec.string(), Codec.string())
          .calls((ref, _) ->
              ref.phase() == Phase.CONFIRM
                  ? new Verdict.Unknown("account frozen")
                  : new Verdict.Ok(new byte[0]))
          .on(new Terms(PATIENCE, Retry.never(), Retry.never()));

  private String address = "";

  static class Shop {
    @Bean
    SagaDefinition<String> order() {
      return ORDER;
    }

    @Bean
    Participant<String, String> credit() {
      return CREDIT;
    }

    @Bean
    io.quorate.twopc.Participant tills() throws SQLException {
      return io.quorate.twopc.Participant.postgres("tills", Postgres.shared().newDatabase());
    }

    @Bean
    io.quorate.twopc.Participant bank() throws SQLException {
      return io.quorate.twopc.Participant.postgres("bank", Postgres.shared().newDatabase());
    }

    @Bean
    TxConsole.Authorizer operators() {
      return _ -> Optional.of("admin");
    }

    @Bean
    TxConsole.Readers readers() {
      return _ -> true;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PostgreSQL", "MySQL", "MariaDB"})
  void no_coordinator_lists_shows_or_changes_another_kind(String database) throws Exception {
    String url =
        switch (database) {
          case "MySQL" -> MySql.shared(MySql.Product.MYSQL).newDatabase();
          case "MariaDB" -> MySql.shared(MySql.Product.MARIADB).newDatabase();
          default -> Applications.newDatabase();
        };
    try (var applications = new Applications(url)) {
      var context =
          applications.serve(
              Shop.class,
              "quorate.twopc.enabled=true",
              "quorate.console.enabled=true",
              "management.endpoints.web.exposure.include=*",
              "management.endpoint.sagas.access=unrestricted");
      address = Applications.address(context);
      var sagas = context.getBean(SagaCoordinator.class);
      var tcc = context.getBean(TccCoordinator.class);
      var twoPhase = context.getBean(TwoPhaseCoordinator.class);
      for (int i = 0; i < 3; i++) {
        sagas.run(ORDER, new TxId(i + "-saga"), "lamp", PATIENCE);
        tcc.run(new TxId(i + "-tcc"), PATIENCE, CREDIT.with("50"));
      }
      TxId commit =
          commit(twoPhase, context.getBeansOfType(io.quorate.twopc.Participant.class).values());
      await().until(() -> sagas.operator().search().countByStatus().get(TxHead.Status.PARKED) == 6);
      await()
          .until(() -> twoPhase.operator().show(commit).filter(view -> view.isEnded()).isPresent());

      requireOwn(sagas.operator(), List.of("0-saga", "1-saga", "2-saga"), TCC, commit);
      requireOwn(tcc.operator(), List.of("0-tcc", "1-tcc", "2-tcc"), SAGA, commit);
      requireOwn(twoPhase.operator(), List.of(commit.value()), SAGA, TCC);
      assertThat(twoPhase.operator().retryAll(TxQuery.all(), "ann", "outage")).isZero();
      assertThat(sagas.find(TxQuery.all(), 10)).hasSize(7);
      assertThat(sagas.outcome(TCC)).isEmpty();
      assertThat(sagas.input(ORDER, TCC)).isEmpty();
      assertThat(sagas.reply("0-tcc#credit/" + Phase.TRY, new Verdict.Ok(new byte[0]))).isFalse();
      assertThat(twoPhase.outcome(SAGA)).isEmpty();
      assertThatThrownBy(() -> tcc.cancel(SAGA, "mistyped").join())
          .hasMessageContaining("another kind");
      var reused = sagas.runAsync(ORDER, TCC, "lamp");
      assertThatThrownBy(() -> sagas.cancel(TCC, "reused").join())
          .hasMessageContaining("another kind");
      assertThatThrownBy(reused::join).hasCauseInstanceOf(ReusedIdException.class);
      requireOwnOverHttp();

      int resolved =
          sagas.operator().resolveAll(_ -> true, Resolution.Action.TAKE_AS_DONE, "ann", "by hand");

      assertThat(resolved).isEqualTo(3);
      assertThat(tcc.operator().parked(10)).hasSize(3);
      assertThat(tcc.operator().show(TCC).orElseThrow().decisions()).isEmpty();
      assertThat(Applications.awaitOutcome(context.getBean(Sagas.class), SAGA.value()))
          .isInstanceOf(Outcome.Done.class);
    }
  }

  private static TxId commit(
      TwoPhaseCoordinator twoPhase, Collection<io.quorate.twopc.Participant> databases)
      throws SQLException {
    try (var tx = twoPhase.begin(PATIENCE)) {
      for (var database : databases) {
        try (var statement = tx.connection(database).createStatement()) {
          statement.execute("create table entry (id int)");
        }
      }
      assertThat(tx.commit()).isInstanceOf(Outcome.Done.class);
      return tx.id();
    }
  }

  private static void requireOwn(Operator operator, List<String> own, TxId... others) {
    for (TxQuery query : List.of(TxQuery.all(), TxQuery.all().startedFrom(Instant.EPOCH))) {
      List<String> found = new ArrayList<>();
      for (List<TxSummary> page = operator.find(query, 1);
          !page.isEmpty();
          page = operator.find(query.after(page.getLast()), 1)) {
        found.add(page.getFirst().id().value());
      }
      assertThat(found).isEqualTo(own);
    }
    assertThat(operator.list(Set.of(TxHead.Status.values()), null, 3))
        .extracting(head -> head.tx().value())
        .isEqualTo(own);
    for (TxId other : others) {
      var done = new Resolution("credit", Resolution.Action.TAKE_AS_DONE, "ann", "by hand");
      assertThat(operator.show(other)).isEmpty();
      assertThatThrownBy(() -> operator.resolve(other, done)).hasMessageContaining("another kind");
      assertThatThrownBy(() -> operator.cancel(other, "ann", "mistyped"))
          .hasMessageContaining("another kind");
    }
  }

  private void requireOwnOverHttp() {
    String done = "\"action\":\"TAKE_AS_DONE\",\"step\":\"credit\",\"why\":\"by hand\"";
    String api = "/quorate/console/api/";
    assertThat(send("/actuator/sagas", null)).contains("2-saga").doesNotContain("tcc");
    assertThat(send(api + "transactions?source=tcc", null))
        .contains("2-tcc")
        .doesNotContain("saga");
    assertThat(send(api + "counts?source=tcc", null)).isEqualTo("200 {\"open\":0,\"parked\":3}");
    for (String response :
        List.of(
            send("/actuator/sagas/0-tcc", null),
            send("/actuator/sagas/0-tcc", "{" + done + "}"),
            send(api + "transaction?source=sagas&id=0-tcc", null),
            send(api + "action?source=sagas", "{\"id\":\"0-tcc\"," + done + "}"))) {
      assertThat(response).startsWith("404 ").contains("another kind");
    }
  }

  private String send(String path, @Nullable String body) {
    var response =
        Applications.send(address, path, body, Map.of("Authorization", Applications.ADMIN));
    return response.statusCode() + " " + response.body();
  }
}
