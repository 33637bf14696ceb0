package shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;

/** Checks that the broker keeps the messages of a listener whose table is unavailable. */
@Tag("long")
@Timeout(600)
class OutageTest {
  private static final Duration HANG = Duration.ofMinutes(3);
  private static final Duration OUTAGE = Duration.ofSeconds(10);

  @Test
  void every_order_is_shipped_after_an_outage(@TempDir Path journal) throws Exception {
    try (var servers = new Servers(journal);
        var shop =
            SpringApplication.run(
                ShippingApplication.class, servers.arguments(servers.listen("shop", 0)))) {
      servers.sql.execute("alter table shipment rename to unavailable");
      for (int order = 0; order < 20; order++) {
        shop.getBean(Checkout.class).place("order-" + order);
      }
      Thread.sleep(OUTAGE);
      servers.sql.execute("alter table unavailable rename to shipment");

      await().atMost(HANG).untilAsserted(servers::assertSettled);
      assertThat(servers.shipments()).hasSize(20);
    }
  }
}
