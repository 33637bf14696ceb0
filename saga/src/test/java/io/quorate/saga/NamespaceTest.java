package io.quorate.saga;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.barrier.Barrier;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.sql.Connection;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A namespace changes only the keys that participants see, and only those of new sagas. */
@Timeout(120)
class NamespaceTest {
  private static final TxId ID = new TxId("42");
  private static final Verdict OK = new Verdict.Ok(new byte[0]);

  private final Set<String> calls = ConcurrentHashMap.newKeySet();
  private final SagaDefinition<String> plain =
      SagaDefinition.named("order", 1, String.class)
          .then(
              Step.on(String.class)
                  .request(
                      "charge",
                      String.class,
                      (call, input) -> note(call),
                      (call, input, result) -> note(call)))
          .build();

  private void note(StepContext call) {
    calls.add(call.tx() + " " + call.key());
  }

  @Test
  void a_reply_finds_its_saga_by_the_qualified_key() {
    try (TestSagas sagas = TestSagas.open(plain.inNamespace("shop"))) {
      sagas.run(plain, ID, "lamp");

      assertThat(calls).containsExactly("42 shop::42#charge/TRY");
      assertThat(sagas.coordinator().reply("other::42#charge/TRY", OK)).isFalse();
      assertThat(sagas.coordinator().reply("shop::42#charge/TRY", OK)).isTrue();
      assertThat(sagas.outcome(ID)).isInstanceOf(Outcome.Done.class);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'',shop,42,42",
    "'',shop,shop::42,shop::42",
    "shop,'',42,shop::42",
    "shop,store,a::b,shop::a::b"
  })
  void a_saga_keeps_the_namespace_of_its_start(String before, String after, String id, String seen)
      throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:mem:" + UUID.randomUUID());
    TxId tx = new TxId(id);
    try (Connection connection = source.getConnection();
        var log =
            JdbcTransactionLog.open(JdbcLogConfig.builder(source).createTables(true).build())) {
      try (var first =
          SagaCoordinator.open(log, before.isEmpty() ? plain : plain.inNamespace(before))) {
        connection.setAutoCommit(false);
        first.startWithin(plain, tx, "lamp", connection);
        connection.commit();
        first.nudge();
        await().until(() -> calls.size() == 1);
      }
      try (var second =
          SagaCoordinator.open(log, after.isEmpty() ? plain : plain.inNamespace(after))) {
        second.cancel(tx, "test").join();
        await().until(() -> calls.size() == 2);

        assertThat(calls)
            .containsOnly(id + " " + seen + "#charge/TRY", id + " " + seen + "#charge/CANCEL");
        assertThat(second.reply(seen + "#charge/CANCEL", OK)).isTrue();
        assertThat(second.outcome(tx)).containsInstanceOf(Outcome.Undone.class);
      }
    }
  }

  @Test
  void an_id_that_does_not_fit_is_rejected_before_the_start() {
    try (TestSagas sagas = TestSagas.open(plain.inNamespace("shop"))) {
      assertThatThrownBy(() -> sagas.run(plain, new TxId("x".repeat(123)), "lamp"))
          .hasMessageContaining("id: 123 characters (expected: <= 122 in the namespace shop)");
      assertThat(calls).isEmpty();
      assertThat(sagas.run(plain, new TxId("x".repeat(122)), "lamp"))
          .isInstanceOf(Outcome.Pending.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"shop,1,true", "store,2,false"})
  void a_second_application_with_the_same_id_is_parked_unless_it_has_its_own_namespace(
      String second, int charges, boolean isParked) throws Exception {
    JdbcDataSource source = new JdbcDataSource();
    source.setURL("jdbc:h2:mem:" + UUID.randomUUID());
    AtomicInteger charged = new AtomicInteger();
    var order =
        SagaDefinition.named("order", 1, String.class)
            .then(
                Step.on(String.class)
                    .pivot(
                        "charge",
                        (call, input) ->
                            Barrier.h2()
                                .execute(
                                    source,
                                    call.branch(),
                                    on -> new byte[charged.incrementAndGet()])))
            .build();
    try (Connection connection = source.getConnection();
        TestSagas one = TestSagas.open(order.inNamespace("shop"));
        TestSagas other = TestSagas.open(order.inNamespace(second))) {
      Barrier.h2().createTable(connection);
      one.run(order, ID, "lamp");
      other.advance(Duration.ofSeconds(1));
      Outcome<?> outcome = other.run(order, ID, "desk");

      assertThat(outcome).isInstanceOf(isParked ? Outcome.Parked.class : Outcome.Done.class);
      assertThat(outcome.toString().contains("id used by two transactions")).isEqualTo(isParked);
    }
    assertThat(charged).hasValue(charges);
  }
}
