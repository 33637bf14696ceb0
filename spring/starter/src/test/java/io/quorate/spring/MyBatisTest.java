package io.quorate.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.harness.MySql;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with MyBatis, whose only settings are the URL and the scripts for the tables. */
@Tag("integration")
@Timeout(300)
class MyBatisTest {
  // #region mybatis
  interface Accounts {
    @Update("update account set cents = cents - #{cents} where id = 1")
    void debit(int cents);

    @Select("select cents from account where id = 1")
    int balance();
  }

  static class Payments {
    private final Accounts accounts;

    Payments(Accounts accounts) {
      this.accounts = accounts;
    }

    @Branch(Phase.TRY)
    public void pay(int cents) {
      accounts.debit(cents);
      if (accounts.balance() < 0) {
        throw new Refusal("insufficient funds");
      }
    }
  }

  // #endregion

  @Import(Payments.class)
  static class Shop {
    @Bean
    Accounts accounts(DataSource dataSource) throws Exception {
      var factory = new SqlSessionFactoryBean();
      factory.setDataSource(dataSource);
      var session = new SqlSessionTemplate(requireNonNull(factory.getObject()));
      session.getConfiguration().addMapper(Accounts.class);
      return session.getMapper(Accounts.class);
    }

    @Bean
    SagaDefinition<Integer> order(Payments payments) {
      return SagaDefinition.named("order", 1, Integer.class)
          .then(Step.on(Integer.class).pivot("pay", (call, cents) -> payments.pay(cents)))
          .build();
    }
  }

  @ParameterizedTest
  @EnumSource
  void mappers_share_the_transactions_of_starts_and_branches(MySql.Product product)
      throws SQLException {
    try (var applications = new Applications(MySql.shared(product).newDatabase())) {
      var shop =
          applications.start(
              Shop.class,
              "quorate.log.initialize-schema=never",
              "spring.sql.init.mode=always",
              "spring.sql.init.schema-locations=classpath:META-INF/quorate/sql/log/mysql.sql,classpath:META-INF/quorate/sql/barrier/mysql.sql");
      shop.getBean(JdbcTemplate.class)
          .batchUpdate(
              "create table account (id int primary key, cents int)",
              "insert into account values (1, 100)");
      Sagas sagas = shop.getBean(Sagas.class);
      Accounts accounts = shop.getBean(Accounts.class);
      SagaDefinition<Integer> order = sagas.definition("order", Integer.class);

      for (String id : List.of("abandoned", "paid", "paid")) {
        shop.getBean(TransactionTemplate.class)
            .executeWithoutResult(transaction -> {
              accounts.debit(1);
              sagas.start(order, id, 60);
              if (id.equals("abandoned")) {
                transaction.setRollbackOnly();
              }
            });
      }

      assertThat(Applications.awaitOutcome(sagas, "paid")).isInstanceOf(Outcome.Done.class);
      assertThat(sagas.run(order, "refused", 60, Duration.ofMinutes(4)))
          .isInstanceOf(Outcome.Undone.class);
      assertThat(sagas.outcome("abandoned")).isEmpty();
      assertThat(accounts.balance()).isEqualTo(38);
    }
  }
}
