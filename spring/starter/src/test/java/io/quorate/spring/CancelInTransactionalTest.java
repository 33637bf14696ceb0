package io.quorate.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.harness.Postgres;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.context.transaction.BeforeTransaction;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Transactional;

/** A cancellation within the transaction that Spring's test framework rolls back after a test. */
@Tag("integration")
@SpringJUnitConfig({CancelInTransactionTest.Shop.class, CancelInTransactionalTest.Database.class})
@Transactional
@Timeout(300)
class CancelInTransactionalTest {
  @Configuration(proxyBeanMethods = false)
  static class Database {
    private final DataSource source = Postgres.shared().dataSource();

    @Bean
    JdbcTemplate jdbc() {
      return new JdbcTemplate(source);
    }

    @Bean
    DataSourceTransactionManager transactionManager() {
      return new DataSourceTransactionManager(source);
    }
  }

  private final String id = UUID.randomUUID().toString();
  @Autowired Sagas sagas;
  @Autowired JdbcTemplate jdbc;

  @BeforeTransaction
  void place() {
    sagas.start(sagas.definition("order", String.class), id, id);
  }

  private boolean isCancelled() {
    return jdbc.queryForObject(
        "select status = 'cancelled' from purchase where id = ?", Boolean.class, id);
  }

  @Test
  void the_test_sees_the_compensation() {
    sagas.cancel(id, "by the customer");

    await().until(this::isCancelled);
  }

  @Test
  void a_compensation_that_needs_the_tests_lock_does_not_block_the_test() {
    jdbc.update("update purchase set status = 'cancelling' where id = ?", id);

    assertThat(sagas.cancel(id, "by the customer")).isEqualTo(Outcome.Direction.BACKWARD);
    assertThat(sagas.outcome(id)).containsInstanceOf(Outcome.Pending.class);
    TestTransaction.end();

    await().until(this::isCancelled);
  }
}
