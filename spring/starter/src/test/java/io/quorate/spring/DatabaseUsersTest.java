package io.quorate.spring;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.CoordinatorState.Status;
import io.quorate.harness.MySql;
import io.quorate.harness.Postgres;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The log's database user is rotated or loses a privilege, with and without the starter. */
@Tag("extended")
@Timeout(300)
class DatabaseUsersTest {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final int ORDERS_PER_SECOND = 25;
  private static final Steps<String> STEPS = Step.on(String.class);
  private static final Step<String, String> APPROVAL = STEPS.await("approval", String.class);
  private static final SagaDefinition<String> ORDER =
      SagaDefinition.named("order", 1, String.class).then(APPROVAL).build();

  /** The name of this test's database, and of the role that its users share on PostgreSQL. */
  private final String shop = "rotated" + NAMES.incrementAndGet();

  private final String oldUser = shop + "_old";
  private final String newUser = shop + "_new";
  private final List<AutoCloseable> opened = new ArrayList<>();
  private JdbcTemplate admin;
  private HikariDataSource pool;
  private String url;
  private int orders;

  @Configuration(proxyBeanMethods = false)
  static class Orders {
    @Bean
    SagaDefinition<String> order() {
      return ORDER;
    }
  }

  private <T extends AutoCloseable> T opened(T resource) {
    opened.addFirst(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private void createDatabase(boolean isMySql) throws SQLException {
    if (isMySql) {
      MySql server = MySql.shared(MySql.Product.MYSQL);
      server.create(shop);
      url = server.product().url(shop, server.port());
    } else {
      Postgres.shared().execute("create database " + shop);
      url = "jdbc:postgresql://127.0.0.1:" + Postgres.shared().port() + "/" + shop;
    }
    var database = new DriverManagerDataSource(url, isMySql ? "root" : Postgres.USER, "");
    JdbcTransactionLog.createTables(database, "tx_");
    admin = new JdbcTemplate(database);
    if (isMySql) {
      String users = oldUser + ", " + newUser;
      admin.execute("create user " + users);
      for (String table : admin.queryForList("show tables", String.class)) {
        admin.execute("grant all on " + table + " to " + users);
      }
    } else {
      admin.execute("create role " + shop);
      admin.execute("grant all on all tables in schema public to " + shop);
      admin.execute("create user " + oldUser + " in role " + shop);
      admin.execute("create user " + newUser + " in role " + shop);
    }
  }

  private JdbcTransactionLog log(Duration unavailableAfter) {
    pool = opened(new HikariDataSource());
    pool.setJdbcUrl(url);
    pool.setUsername(oldUser);
    return opened(
        JdbcTransactionLog.open(
            JdbcLogConfig.builder(pool).unavailableAfter(unavailableAfter).build()));
  }

  private SagaCoordinator share(SagaDefinition<?>... definitions) throws Exception {
    return opened(SagaCoordinator.share(log(Duration.ofSeconds(10)), definitions));
  }

  private ThrowingConsumer<String> plainShop() throws Exception {
    var sagas = share(ORDER);
    return id -> {
      sagas.start(ORDER, new TxId(id), "lamp");
      sagas.signal(new TxId(id), APPROVAL, "yes");
      assertThat(sagas.outcome(new TxId(id))).isPresent();
    };
  }

  private ThrowingConsumer<String> springShop() {
    var context =
        opened(new Applications(url))
            .start(
                Orders.class,
                "spring.datasource.username=" + oldUser,
                "spring.datasource.hikari.minimum-idle=10",
                "quorate.log.initialize-schema=never");
    pool = context.getBean(HikariDataSource.class);
    new JdbcTemplate(pool).execute("select 1");
    var sagas = context.getBean(Sagas.class);
    return id -> {
      sagas.start(ORDER, id, "lamp");
      sagas.signal(id, APPROVAL, "yes");
      assertThat(sagas.outcome(id)).isPresent();
    };
  }

  private void placeOrders(int seconds, ThrowingConsumer<String> place) throws Exception {
    try (var callers = Executors.newScheduledThreadPool(4)) {
      List<Future<?>> placed = new ArrayList<>();
      for (int i = 0; i < seconds * ORDERS_PER_SECOND; i++) {
        String id = "order/" + orders++;
        placed.add(
            callers.schedule(
                () -> place.accept(id), i * 1_000L / ORDERS_PER_SECOND, TimeUnit.MILLISECONDS));
      }
      for (Future<?> each : placed) {
        each.get();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void no_request_fails_when_the_user_is_rotated(boolean isMySql, boolean usesStarter)
      throws Exception {
    createDatabase(isMySql);
    ThrowingConsumer<String> place = usesStarter ? springShop() : plainShop();
    await().until(() -> pool.getHikariPoolMXBean().getTotalConnections() == 10);
    placeOrders(2, place);

    pool.getHikariConfigMXBean().setUsername(newUser);
    pool.getHikariPoolMXBean().softEvictConnections();
    placeOrders(3, place);
    var dropped = CompletableFuture.runAsync(() -> admin.execute("drop user " + oldUser));
    placeOrders(2, place);
    dropped.get();

    String ended = "select count(*) from tx_head where status = 2";
    await()
        .untilAsserted(
            () -> assertThat(admin.queryForObject(ended, Integer.class)).isEqualTo(orders));
  }

  @Test
  void a_refused_cancellation_of_an_idle_saga_is_not_retried() throws Exception {
    createDatabase(false);
    var sagas = opened(SagaCoordinator.share(log(Duration.ofMinutes(10)), ORDER));
    var id = new TxId("order/1");
    sagas.start(ORDER, id, "lamp");
    admin.execute("revoke insert on tx_log from " + shop);

    assertThatThrownBy(() -> sagas.cancel(id, "by the customer").get())
        .hasCauseInstanceOf(LogUnavailableException.class);
  }

  @Test
  void refused_tags_fail_no_untagged_start() throws Exception {
    createDatabase(false);
    var tagged =
        SagaDefinition.named("tagged", 1, String.class)
            .then(APPROVAL)
            .tag("item", item -> item)
            .build();
    var sagas = share(ORDER, tagged);
    admin.execute("revoke insert on tx_tag from " + shop);

    placeOrders(
        2,
        id -> {
          assertThatThrownBy(() -> sagas.start(tagged, new TxId("tagged/" + id), "lamp"))
              .isInstanceOf(LogUnavailableException.class);
          sagas.start(ORDER, new TxId(id), "lamp");
        });

    assertThat(admin.queryForObject("select count(*) from tx_head", Integer.class))
        .isEqualTo(orders);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_refused_result_is_an_outage_and_does_not_repeat_its_step(boolean isReplica)
      throws Exception {
    createDatabase(false);
    var calls = new AtomicInteger();
    Step.Work<String> mail =
        (call, order) -> {
          calls.incrementAndGet();
          admin.execute("revoke insert on tx_log from " + shop);
        };
    var saga =
        SagaDefinition.named("mail", 1, String.class).then(STEPS.pivot("mail", mail)).build();
    var log = log(Duration.ofMinutes(5));
    var sagas =
        opened(isReplica ? SagaCoordinator.share(log, saga) : SagaCoordinator.open(log, saga));

    var outcome = sagas.runAsync(saga, new TxId("mail/1"), "lamp");
    await().until(() -> sagas.state().status() == Status.LOG_AWAY);
    assertThat(sagas.state().why()).contains("permission denied");
    admin.execute("grant insert on tx_log to " + shop);

    assertThat(outcome.get()).isInstanceOf(Outcome.Done.class);
    assertThat(calls).hasValue(1);
    await().until(() -> sagas.state().status() == Status.RUNNING);
  }
}
