package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.Phase;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.sql.SQLSyntaxErrorException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Applications whose data sources are several, routed or exhausted. */
@Tag("integration")
@Timeout(300)
class DataSourcesTest {
  private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private final Applications applications = new Applications();

  @AfterEach
  void close() {
    TENANT.remove();
    applications.close();
  }

  @RestController
  static class Checkout {
    private final CountDownLatch poolIsEmpty = new CountDownLatch(10);
    private final EntityManager jpa;
    private final Sagas sagas;

    Checkout(EntityManagerFactory factory, Sagas sagas) {
      this.jpa = SharedEntityManagerCreator.createSharedEntityManager(factory);
      this.sagas = sagas;
    }

    @PostMapping("/orders/{id}")
    String place(@PathVariable String id) throws InterruptedException {
      jpa.createNativeQuery("select 1").getSingleResult();
      poolIsEmpty.countDown();
      poolIsEmpty.await();
      assertThat(sagas.outcome(id)).isEmpty();
      var outcome =
          sagas.run(sagas.definition("order", String.class), id, "small", Duration.ofMinutes(4));
      return outcome.getClass().getSimpleName()
          + jpa.createNativeQuery("select 1").getSingleResult();
    }
  }

  /** The saga's step needs a connection of the application's pool, too. */
  @Tag("extended")
  @Test
  void two_hundred_checkouts_finish_on_ten_connections_with_open_in_view() {
    var context =
        applications.run(
            applications.builder(SagasTest.Shop.class).sources(Checkout.class), Applications.JPA);
    applications.start(SagasTest.Shop.class);
    var members =
        context.getBean(JdbcClient.class).sql("select owner from tx_member").query(String.class);
    var before = members.set();
    assertThat(context.getBeansOfType(OpenEntityManagerInViewInterceptor.class)).hasSize(1);

    var responses =
        IntStream.range(0, 200)
            .mapToObj(id ->
                CompletableFuture.supplyAsync(
                    () ->
                        Applications.send(
                                Applications.address(context), "/orders/" + id, "", Map.of())
                            .body(),
                    Thread::startVirtualThread))
            .toList();

    assertThat(responses.stream().map(CompletableFuture::join)).hasSize(200).containsOnly("Done1");
    assertThat(members.set()).hasSize(2).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  void a_start_beside_an_exhausted_pool_succeeds_unless_copies_are_turned_off(int size)
      throws Exception {
    var context =
        applications.run(
            applications.builder(SagasTest.Shop.class),
            "spring.datasource.hikari.maximum-pool-size=2",
            "quorate.log.pool-size=" + size);
    Sagas sagas = context.getBean(Sagas.class);
    var order = sagas.definition("order", String.class);
    DataSource pool = context.getBean(DataSource.class);
    assertThat(context.getBean(JoinableLog.class).borrowsFrom(pool)).isTrue();

    var held = List.of(pool.getConnection(), pool.getConnection());
    if (size == 0) {
      assertThatThrownBy(() -> sagas.run(order, "1", "small", Duration.ZERO))
          .hasMessageContaining("a second pool");
    } else {
      assertThat(sagas.run(order, "1", "small", Duration.ZERO)).isInstanceOf(Outcome.Pending.class);
    }
    for (var connection : held) {
      connection.close();
    }
  }

  @Test
  void a_start_or_a_signal_on_another_kind_of_database_is_rejected() {
    var routing =
        new AbstractRoutingDataSource() {
          @Override
          protected @Nullable Object determineCurrentLookupKey() {
            return TENANT.get();
          }
        };
    routing.setDefaultTargetDataSource(new DriverManagerDataSource(applications.url));
    routing.setTargetDataSources(Map.of("north", new DriverManagerDataSource("jdbc:h2:mem:")));
    var context =
        applications.run(
            applications
                .builder(SagasTest.Shop.class)
                .initializers((GenericApplicationContext beans) ->
                    beans.registerBean(DataSource.class, () -> routing)));
    Sagas sagas = context.getBean(Sagas.class);
    var order = sagas.definition("order", String.class);
    var approval = Step.on(String.class).await("approval", String.class, Duration.ofDays(1));
    var transaction = context.getBean(TransactionTemplate.class);
    sagas.start(order, "outside", "large");

    TENANT.set("north");
    for (Runnable change :
        List.<Runnable>of(
            () -> sagas.start(order, "inside", "small"),
            () -> sagas.signal("outside", approval, "yes"))) {
      assertThatThrownBy(() -> transaction.executeWithoutResult(status -> change.run()))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("runs on H2", "PostgreSQL", "which holds the log")
          .rootCause()
          .isInstanceOf(SQLSyntaxErrorException.class);
    }
  }

  @Test
  void a_tenant_with_a_copy_of_the_log_is_rejected_but_a_restarted_server_is_not(@TempDir Path data)
      throws Exception {
    try (Postgres home = Postgres.start(data.resolve("home"));
        Postgres other = Postgres.start(data.resolve("other"))) {
      var routing =
          new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
              return TENANT.get();
            }
          };
      routing.setDefaultTargetDataSource(home.dataSource());
      routing.setTargetDataSources(Map.of("north", other.dataSource()));
      var context =
          applications.run(
              applications
                  .builder(SagasTest.Shop.class)
                  .initializers((GenericApplicationContext beans) ->
                      beans.registerBean(DataSource.class, () -> routing)));
      JdbcTransactionLog.createTables(other.dataSource(), "tx_");
      other.execute(
          "insert into tx_identity values ('default', '%s')"
              .formatted(
                  context
                      .getBean(JdbcClient.class)
                      .sql("select id from tx_identity")
                      .query()
                      .singleValue()));
      Sagas sagas = context.getBean(Sagas.class);
      var order = sagas.definition("order", String.class);
      var approval = Step.on(String.class).await("approval", String.class, Duration.ofDays(1));
      var transaction = context.getBean(TransactionTemplate.class);

      TENANT.set("north");
      sagas.start(order, "outside", "large");
      for (Runnable change :
          List.<Runnable>of(
              () -> sagas.start(order, "inside", "small"),
              () -> sagas.signal("outside", approval, "yes"))) {
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> change.run()))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("which holds the log");
      }
      assertThat(
              JdbcClient.create(other.dataSource())
                  .sql("select tx from tx_head")
                  .query()
                  .listOfRows())
          .isEmpty();

      TENANT.remove();
      home.crashAndRestart();
      transaction.executeWithoutResult(status -> sagas.start(order, "inside", "small"));
      assertThat(Applications.awaitOutcome(sagas, "inside")).isInstanceOf(Outcome.Done.class);
      context.close();
    }
  }

  static class Billing {
    private final JdbcClient sql;

    Billing(@Qualifier("billing") DataSource billing) {
      sql = JdbcClient.create(billing);
      sql.sql(Bank.TABLE).update();
    }

    @Branch(Phase.TRY)
    @Transactional("billingManager")
    void charge(String id) {
      sql.sql("insert into charge values (?)").param(id).update();
      if (id.equals("refused")) {
        throw new Refusal(id);
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @Import(Billing.class)
  static class NoPrimary {
    @Bean
    DataSource billing() {
      return new DriverManagerDataSource(Applications.newDatabase());
    }

    @Bean
    @LogDataSource
    DataSource orders() {
      return new DriverManagerDataSource(Applications.newDatabase());
    }

    @Bean
    DataSourceTransactionManager billingManager(@Qualifier("billing") DataSource billing) {
      return new DataSourceTransactionManager(billing);
    }

    @Bean
    DataSourceTransactionManager ordersManager(@LogDataSource DataSource orders) {
      return new DataSourceTransactionManager(orders);
    }

    @Bean
    SagaDefinition<String> order(Billing charges) {
      return SagaDefinition.named("order", 1, String.class)
          .then(Step.on(String.class).pivot("charge", (call, id) -> charges.charge(id)))
          .build();
    }
  }

  @Test
  void the_log_and_a_branch_each_choose_their_database() {
    var context = applications.start(NoPrimary.class);
    Sagas sagas = context.getBean(Sagas.class);

    new TransactionTemplate(context.getBean("ordersManager", PlatformTransactionManager.class))
        .executeWithoutResult(status ->
            List.of("paid", "refused")
                .forEach(id -> sagas.start(sagas.definition("order", String.class), id, id)));

    assertThat(Applications.awaitOutcome(sagas, "paid")).isInstanceOf(Outcome.Done.class);
    assertThat(Applications.awaitOutcome(sagas, "refused")).isInstanceOf(Outcome.Undone.class);
    assertThat(
            JdbcClient.create(context.getBean("billing", DataSource.class))
                .sql("select id from charge")
                .query(String.class)
                .list())
        .containsExactly("paid");
  }
}
