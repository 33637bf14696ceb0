package cards;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spring.Sagas;
import java.time.InstantSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;

/** Runs the shop against the mock provider. Each test has its own product, which costs 40 cents. */
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
    properties = "spring.main.banner-mode=off")
abstract class ShopFixture {
  static final int STOCK = 50;

  @Autowired Sagas sagas;
  @Autowired MockProvider provider;
  @Autowired JdbcTemplate jdbc;
  @LocalServerPort private int port;
  MockWebhooks webhooks;
  MockLedger ledger;
  String product;
  private RestClient shop;

  @BeforeEach
  void openShop(TestInfo test) {
    product = test.getTestMethod().orElseThrow().getName();
    jdbc.update(
        "insert into product (name, cents, stock, version) values (?, 40, ?, 0)", product, STOCK);
    shop = RestClient.create("http://127.0.0.1:" + port + "/orders/");
    webhooks = new MockWebhooks(port);
    ledger = new MockLedger(webhooks);
    provider.reset(InstantSource.system(), ledger);
  }

  void place(String id, String card) {
    assertThat(post(id, new OrderController.Cart(product, card))).isEqualTo(202);
  }

  int post(String path, Object body) {
    return shop.post()
        .uri(path)
        .body(body)
        .exchange((request, response) -> response.getStatusCode().value());
  }

  String status(String id) {
    return shop.get().uri(id).retrieve().body(String.class);
  }

  int stock() {
    return jdbc.queryForObject("select stock from product where name = ?", Integer.class, product);
  }

  void deliverWebhooks() {
    assertThat(webhooks.deliver(MockWebhooks.SECRET)).containsOnly(200);
  }
}
