package tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.alibaba.druid.filter.stat.StatFilter;
import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallFilter;
import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.ds.ItemDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.search.TxQuery;
import io.quorate.core.tx.search.TxSummary;
import io.quorate.saga.SagaCoordinator;
import io.quorate.spring.Sagas;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Runs the shop on MySQL behind Druid, and reads the results on connections of its own. */
@ExtendWith(OutputCaptureExtension.class)
class OrdersTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final int PRICE = 100;
  private static final List<Purchase> PURCHASES =
      IntStream.range(0, 200).mapToObj(Purchase::of).toList();

  @SpringBootApplication
  static class Application {}

  private enum Scenario {
    ORDER_ROLLED_BACK(0, 0),
    TOO_MANY_SEATS(9, 0),
    UNDERPAID(1, PRICE - 1),
    FIRST_PAYMENT_ROLLED_BACK(2, PRICE),
    PAID(3, PRICE);

    final int seats;
    final int payment;

    Scenario(int seats, int payment) {
      this.seats = seats;
      this.payment = payment;
    }
  }

  private record Purchase(String id, String tenant, Scenario scenario) {
    static Purchase of(int number) {
      return new Purchase(
          "order-" + number,
          Tenants.ALL.get(number % Tenants.ALL.size()),
          Scenario.values()[number % Scenario.values().length]);
    }
  }

  private final List<WallFilter> walls = new ArrayList<>();
  private JdbcTemplate jdbc;

  @Test
  void rows_and_outcomes_agree_after_refusals_rollbacks_and_a_restart(
      @TempDir Path directory, CapturedOutput output) throws Exception {
    try (var mysql = MySqlServer.start(directory)) {
      var plain = new DriverManagerDataSource(mysql.url(), "root", "");
      new ResourceDatabasePopulator(new ClassPathResource("databases.sql")).execute(plain);
      jdbc = new JdbcTemplate(plain);
      try (var application = start(mysql)) {
        place(application.getBean(Orders.class), application.getBean(Sagas.class));
        // The second half can then get its generated keys only from the log.
        await().atMost(TIMEOUT).until(() -> count("north.booking") + count("south.booking") >= 120);
        pay(application.getBean(Orders.class), PURCHASES.subList(0, 100));
      }
      try (var application = start(mysql)) {
        pay(application.getBean(Orders.class), PURCHASES.subList(100, 200));
        PURCHASES.forEach(purchase -> checkOutcome(application.getBean(Sagas.class), purchase));
        checkRows();
        System.out.println(
            "200 orders and a restart: 80 issued, 40 refused, 40 compensated, 40 rolled back");
        checkSearch(application.getBean(SagaCoordinator.class));
        System.out.println("rows, outcomes and search results agree");
        checkCleanup(application.getBean(ScheduledTaskHolder.class));
        System.out.println("the cleanup deleted only the expired barrier rows of each tenant");
        checkErrors(application.getBean(Orders.class), application.getBean(Sagas.class));
        System.out.println("a paid order was issued after four errors in its tenant's database");
      }
      checkUnavailableTenant(mysql);
      System.out.println(
          "the shop started without one tenant's database, and created its barrier later");
    }
    assertThat(walls).hasSize(6);
    for (WallFilter wall : walls) {
      assertThat(wall.getProvider().getCheckCount()).isPositive();
      assertThat(wall.getProvider().getViolationCount()).as("violations").isZero();
      assertThat(wall.getProvider().getSyntaxErrorCount()).as("syntax errors").isZero();
    }
    assertThat(output.getErr()).doesNotContain("merge sql error");
    System.out.println("Druid rejected nothing");
  }

  private static ConfigurableApplicationContext run(MySqlServer mysql, String northDatabase) {
    return SpringApplication.run(
        Application.class,
        "--mysql.url=" + mysql.url(),
        "--mysql.user=root",
        "--spring.datasource.dynamic.datasource.north.url=${mysql.url}/" + northDatabase,
        "--spring.main.banner-mode=off",
        "--mybatis-plus.global-config.banner=false");
  }

  private ConfigurableApplicationContext start(MySqlServer mysql) {
    var application = run(mysql, "north");
    for (var target :
        application.getBean(DynamicRoutingDataSource.class).getDataSources().values()) {
      var pool = (DruidDataSource) ((ItemDataSource) target).getRealDataSource();
      assertThat(pool.unwrap(StatFilter.class).isMergeSql()).isTrue();
      walls.add(pool.unwrap(WallFilter.class));
    }
    return application;
  }

  private static void place(Orders orders, Sagas sagas) throws SQLException {
    for (Purchase purchase : PURCHASES) {
      var order = new Order(purchase.id, purchase.tenant, purchase.scenario.seats, PRICE);
      if (purchase.scenario == Scenario.ORDER_ROLLED_BACK) {
        assertThatThrownBy(() -> orders.place(order)).hasMessageContaining("has_seats");
        assertThat(sagas.outcome(purchase.id)).isEmpty();
      } else {
        orders.place(order);
      }
    }
  }

  private static void pay(Orders orders, List<Purchase> purchases) throws SQLException {
    for (Purchase purchase : purchases) {
      if (purchase.scenario == Scenario.FIRST_PAYMENT_ROLLED_BACK) {
        assertThatThrownBy(() -> orders.pay(purchase.id, -1))
            .hasMessageContaining("no_negative_payment");
      }
      if (purchase.scenario.payment > 0) {
        orders.pay(purchase.id, purchase.scenario.payment);
      }
    }
  }

  private static void checkOutcome(Sagas sagas, Purchase purchase) {
    var outcome =
        await()
            .pollDelay(Duration.ZERO)
            .atMost(TIMEOUT)
            .until(
                () -> sagas.outcome(purchase.id),
                found -> !(found.orElse(null) instanceof Outcome.Pending));
    switch (purchase.scenario) {
      case ORDER_ROLLED_BACK -> assertThat(outcome).isEmpty();
      case TOO_MANY_SEATS -> assertUndone(outcome.orElseThrow(), "too many seats");
      case UNDERPAID -> assertUndone(outcome.orElseThrow(), "underpaid");
      case FIRST_PAYMENT_ROLLED_BACK, PAID ->
          assertThat(outcome).containsInstanceOf(Outcome.Done.class);
    }
  }

  private static void assertUndone(Outcome<?> outcome, String reason) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Undone.class, undone -> assertThat(undone.why()).contains(reason));
  }

  private void checkRows() {
    assertThat(strings("select concat(id, ' paid ', paid) from shop.orders"))
        .containsExactlyInAnyOrderElementsOf(
            committed()
                .map(purchase -> purchase.id + " paid " + purchase.scenario.payment)
                .toList());
    for (String tenant : Tenants.ALL) {
      assertThat(strings("select order_id from " + tenant + ".booking"))
          .hasSize(40)
          .containsExactlyInAnyOrderElementsOf(
              committed()
                  .filter(purchase -> purchase.tenant.equals(tenant))
                  .filter(purchase -> purchase.scenario.payment == PRICE)
                  .map(Purchase::id)
                  .toList());
      assertThat(count(tenant + ".booking where not issued")).isZero();
    }
    assertThat(count("shop.tx_barrier")).isZero();
  }

  private static void checkSearch(SagaCoordinator coordinator) {
    var all = TxQuery.all();
    for (var query : List.of(all, all.definition("tickets"), all.startedFrom(Instant.EPOCH))) {
      assertThat(coordinator.find(query, 200))
          .extracting(TxSummary::id)
          .containsExactlyInAnyOrderElementsOf(
              committed().map(purchase -> new TxId(purchase.id)).toList());
    }
    assertThat(coordinator.find(all.startedBefore(Instant.EPOCH), 200)).isEmpty();
  }

  private void checkCleanup(ScheduledTaskHolder scheduler) {
    for (String tenant : Tenants.ALL) {
      String age =
          "update " + tenant + ".tx_barrier set started = started - ? where branch = 'book'";
      assertThat(jdbc.update(age, TimeUnit.DAYS.toMicros(31))).isEqualTo(80);
    }
    scheduler.getScheduledTasks().forEach(task -> task.getTask().getRunnable().run());
    for (String tenant : Tenants.ALL) {
      assertThat(strings("select branch from " + tenant + ".tx_barrier"))
          .hasSize(60)
          .containsOnly("issue");
    }
  }

  private void checkErrors(Orders orders, Sagas sagas) throws SQLException {
    // A MyISAM table is not rolled back, so it counts the failed attempts too.
    jdbc.execute("create table north.attempt (id int) engine = MyISAM");
    jdbc.execute(
        """
        create trigger north.failing before insert on north.booking for each row begin
          insert into north.attempt values (1);
          if (select count(*) from north.attempt) <= 4 then signal sqlstate '45000'; end if;
        end
        """);
    var purchase = new Purchase("unlucky", "north", Scenario.PAID);
    orders.place(new Order(purchase.id, purchase.tenant, purchase.scenario.seats, PRICE));
    orders.pay(purchase.id, PRICE);

    checkOutcome(sagas, purchase);
    assertThat(count("north.attempt")).isEqualTo(5);
    assertThat(count("north.booking where order_id = 'unlucky' and issued")).isOne();
  }

  /** The first tenant's pool cannot connect until its database exists. */
  private void checkUnavailableTenant(MySqlServer mysql) throws SQLException {
    try (var application = assertTimeoutPreemptively(TIMEOUT, () -> run(mysql, "late"))) {
      var orders = application.getBean(Orders.class);
      var purchase = new Purchase("unaffected", "south", Scenario.PAID);
      orders.place(new Order(purchase.id, purchase.tenant, purchase.scenario.seats, PRICE));
      orders.pay(purchase.id, PRICE);
      checkOutcome(application.getBean(Sagas.class), purchase);

      jdbc.execute("create database late");
      await().atMost(TIMEOUT).until(() -> strings("show tables in late").contains("tx_barrier"));
    }
  }

  private static Stream<Purchase> committed() {
    return PURCHASES.stream().filter(purchase -> purchase.scenario != Scenario.ORDER_ROLLED_BACK);
  }

  private List<String> strings(String query) {
    return jdbc.queryForList(query, String.class);
  }

  private int count(String rows) {
    return jdbc.queryForObject("select count(*) from " + rows, Integer.class);
  }
}
