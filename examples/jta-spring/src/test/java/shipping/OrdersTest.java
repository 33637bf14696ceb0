package shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.DefaultApplicationArguments;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks that the sender and the listener commit and roll back together with the database. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OrdersTest {
  private static Servers servers;
  private static ConfigurableApplicationContext shop;

  @BeforeAll
  static void start(@TempDir Path journal) throws Exception {
    servers = new Servers(journal);
    int port = servers.listen("shop", 0);
    shop = SpringApplication.run(ShippingApplication.class, servers.arguments(port));
  }

  @AfterAll
  static void stop() throws Exception {
    shop.close();
    servers.close();
  }

  @Test
  @Order(1)
  void a_committed_order_is_shipped() throws Exception {
    shop.getBean(Checkout.class).place("lamp");

    expect("committed", "lamp", 1);
  }

  @Test
  @Order(2)
  void a_rollback_discards_the_message() {
    shop.getBean(TransactionTemplate.class)
        .executeWithoutResult(transaction -> {
          shop.getBean(Orders.class).place("desk");
          transaction.setRollbackOnly();
        });

    expect("rolled back after sending", "desk", 0);
  }

  @Test
  @Order(3)
  void a_message_is_redelivered_after_the_listener_fails() throws Exception {
    // A sequence is not rolled back, so only the first insert violates this constraint.
    servers.sql.execute("create sequence attempt");
    servers.sql.execute("alter table shipment add check (nextval('attempt') > 1) not valid");

    shop.getBean(Checkout.class).place("sofa");

    expect("listener failed once", "sofa", 1);
    assertThat(servers.sql.queryForObject("select last_value from attempt", int.class))
        .isEqualTo(2);
  }

  @Test
  @Order(4)
  void an_order_from_the_command_line_is_shipped() throws Exception {
    shop.getBean(ApplicationRunner.class).run(new DefaultApplicationArguments("--order=chair"));

    await().atMost(Duration.ofMinutes(1)).untilAsserted(servers::assertSettled);
    assertThat(servers.shipments()).containsOnlyOnce("chair");
  }

  private static void expect(String scenario, String id, int rows) {
    await().atMost(Duration.ofMinutes(1)).untilAsserted(servers::assertSettled);
    int orders = Collections.frequency(servers.orders(), id);
    int shipments = Collections.frequency(servers.shipments(), id);
    assertThat(List.of(orders, shipments)).containsOnly(rows);
    System.out.printf("%s: orders %d, shipments %d%n", scenario, orders, shipments);
  }
}
