package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.TestSagas;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** A cancellation within a transaction of a test context, whose calls wait for its end. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CancelInTransactionTest {
  @AutoConfigureSagas
  @Configuration(proxyBeanMethods = false)
  static class Shop {
    @Bean
    SagaDefinition<String> order(JdbcTemplate jdbc) {
      jdbc.execute("create table purchase (id text, status text)");
      var steps = Step.on(String.class);
      return SagaDefinition.named("order", 1, String.class)
          .then(
              steps.compensatable(
                  "place",
                  (call, id) -> jdbc.update("insert into purchase values (?, 'placed')", id),
                  (call, id) ->
                      jdbc.update("update purchase set status = 'cancelled' where id = ?", id)))
          .then(steps.await("packed", String.class, Duration.ofDays(3)))
          .build();
    }
  }

  private final Applications applications = new Applications();
  private final ApplicationContext context = applications.start(Shop.class, Applications.JDBC);
  private final Sagas sagas = context.getBean(Sagas.class);
  private final JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
  private final TransactionTemplate transaction = context.getBean(TransactionTemplate.class);

  @AfterAll
  void close() {
    applications.close();
  }

  private void place(String id) {
    sagas.start(sagas.definition("order", String.class), id, id);
  }

  private String status(String id) {
    return jdbc.queryForObject("select status from purchase where id = ?", String.class, id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback"})
  void the_compensation_runs_once_the_row_is_unlocked(String id) {
    place(id);
    place("other-" + id);
    transaction.executeWithoutResult(current -> {
      jdbc.update("update purchase set status = 'cancelling' where id = ?", id);
      assertThat(sagas.cancel(id, "by the customer")).isEqualTo(Outcome.Direction.BACKWARD);
      sagas.cancel("other-" + id, "by the customer");
      assertThat(sagas.outcome("other-" + id)).containsInstanceOf(Outcome.Undone.class);
      if (id.equals("rollback")) {
        current.setRollbackOnly();
      }
    });

    assertThat(status(id)).isEqualTo("cancelled");
    assertThat(status("other-" + id)).isEqualTo("cancelled");
  }

  @Test
  void advancing_the_clock_makes_the_calls_outside_the_transaction() {
    place("advance");
    transaction.executeWithoutResult(current -> {
      sagas.cancel("advance", "by the customer");
      assertThat(status("advance")).isEqualTo("placed");
      context.getBean(TestSagas.class).advance(Duration.ZERO);
      assertThat(status("advance")).isEqualTo("cancelled");
      current.setRollbackOnly();
    });

    assertThat(status("advance")).isEqualTo("cancelled");
  }

  @Test
  void outside_a_transaction_the_calls_are_made_before_it_returns() {
    place("plain");
    sagas.cancel("plain", "by the customer");

    assertThat(status("plain")).isEqualTo("cancelled");
  }
}
