package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import com.baomidou.dynamic.datasource.tx.LocalTxUtil;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.codec.Codec;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.tcc.Participant;
import io.quorate.tcc.TccCoordinator;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** An application with dynamic-datasource's router and transactions. */
@Tag("integration")
@Timeout(300)
class RoutedDataSourceTest {
  private static final Step<String, String> PAID =
      Step.on(String.class).await("paid", String.class, Duration.ofDays(1));
  private static final Participant<String, String> SEATS =
      Participant.named("seats", Codec.string(), Codec.string())
          .calls((ref, input) -> new Verdict.Ok(new byte[0]));

  @AutoClose private final Applications applications = new Applications();

  static class Stock {
    @Branch(Phase.TRY)
    public void reserve(BranchRef ref) {}
  }

  @Import(Stock.class)
  static class Shop {
    @Bean
    DataSource dataSource() throws SQLException {
      var router = new DynamicRoutingDataSource(List.of());
      router.addDataSource("master", Postgres.shared().newDatabase());
      router.addDataSource("tenant", Postgres.shared().newDatabase());
      return router;
    }

    @Bean
    SagaDefinition<String> order() {
      return SagaDefinition.named("order", 1, String.class).then(PAID).build();
    }
  }

  @Import(Shop.class)
  static class Trips {
    @Bean
    Participant<String, String> seats() {
      return SEATS;
    }
  }

  @Import({Trips.class, TestSagasConfiguration.class})
  static class TestedTrips {}

  @ParameterizedTest
  @ValueSource(classes = {Trips.class, TestedTrips.class})
  void nothing_begins_in_its_transaction(Class<?> application) throws Exception {
    var context = applications.start(application);
    Sagas sagas = context.getBean(Sagas.class);
    TccCoordinator tcc = context.getBean(TccCoordinator.class);
    SagaDefinition<String> order = sagas.definition("order", String.class);
    Duration wait = Duration.ofMinutes(1);
    sagas.start(order, "waiting", "lamp");

    String transaction = LocalTxUtil.startTransaction();
    try {
      assertRejected(() -> sagas.start(order, "7", "lamp"), "startWithin");
      assertRejected(() -> sagas.signal("waiting", PAID, "rolled back"), "signalWithin");
      assertRejected(() -> sagas.run(order, "7", "lamp", wait), "call run() outside it");
      assertRejected(() -> tcc.run(new TxId("8"), wait, SEATS.with("1A")), "call TCC outside it");
    } finally {
      LocalTxUtil.commit(transaction);
    }

    assertThat(sagas.outcome("7")).isEmpty();
    assertThat(tcc.outcome(new TxId("8"))).isEmpty();
    sagas.signal("waiting", PAID, "card"); // A second, different signal would be rejected.
    assertThat(Applications.awaitOutcome(sagas, "waiting")).isInstanceOf(Outcome.Done.class);
    assertThat(tcc.run(new TxId("8"), wait, SEATS.with("1A"))).isInstanceOf(Outcome.Done.class);
  }

  private static void assertRejected(ThrowingCallable call, String remedy) {
    assertThatIllegalStateException()
        .isThrownBy(call)
        .withMessageContainingAll("@DSTransactional", remedy);
  }

  static class Payments {
    @Autowired JdbcTemplate jdbc;

    @Branch(Phase.TRY)
    public void charge(BranchRef ref, RuntimeException failure) {
      jdbc.update("update account set cents = cents - 900");
      throw failure;
    }
  }

  @Import({Shop.class, Payments.class})
  static class Bank {}

  /** The wrapper hides the class of dynamic-datasource's connections, as tracing does. */
  @Import(Bank.class)
  static class WrappedBank {
    @Bean
    static BeanPostProcessor wrapper() {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
          return bean instanceof DataSource router
              ? new LazyConnectionDataSourceProxy(router)
              : bean;
        }
      };
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Bank.class, WrappedBank.class})
  void work_that_refuses_or_fails_in_its_transaction_is_not_committed_with_it(Class<?> bank)
      throws Exception {
    var context = applications.start(bank);
    var jdbc = context.getBean(JdbcTemplate.class);
    jdbc.execute("create table account as select 100 as cents");

    for (var failure : List.of(new IllegalStateException("broken"), new Refusal("no funds"))) {
      var ref =
          new BranchRef(new TxId("7"), "pay", Phase.TRY, 1, new Epoch("shop", 1), Instant.now());
      String transaction = LocalTxUtil.startTransaction();
      try {
        assertThatThrownBy(() -> context.getBean(Payments.class).charge(ref, failure))
            .isInstanceOf(failure.getClass())
            .hasMessage(failure.getMessage());
      } finally {
        LocalTxUtil.commit(transaction);
      }

      assertThat(jdbc.queryForObject("select cents from account", Integer.class)).isEqualTo(100);
    }
    assertThat(jdbc.queryForList("select state from tx_barrier", Integer.class))
        .as("the refusal is stored")
        .containsExactly(5);
  }

  @Test
  void a_route_without_the_barrier_tables_is_explained() {
    Stock stock = applications.start(Shop.class).getBean(Stock.class);
    var ref =
        new BranchRef(new TxId("7"), "stock", Phase.TRY, 1, new Epoch("shop", 1), Instant.now());
    stock.reserve(ref);

    DynamicDataSourceContextHolder.push("tenant");
    try {
      assertThatThrownBy(() -> stock.reserve(ref))
          .hasMessageContainingAll("tables are missing", "barrier/postgresql.sql", "default route");
    } finally {
      DynamicDataSourceContextHolder.poll();
    }
  }
}
