package cards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.tx.Outcome.Done;
import io.quorate.core.tx.Outcome.Undone;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs on the real coordinator and its log, because the in-memory one makes one call at a time. */
class ConcurrentBuyersTest extends ShopFixture {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @Test
  void fifty_simultaneous_buyers_get_the_last_fifty_items() throws Exception {
    List<String> ids = IntStream.range(0, STOCK).mapToObj(buyer -> "buyer-" + buyer).toList();
    placeSimultaneously(ids);
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ledger.held()).isEqualTo(40 * STOCK));
    deliverWebhooks();
    ids.forEach(id -> assertThat(post(id + "/parcel", "parcel-" + id)).isEqualTo(202));
    place("latecomer", "GOOD");

    ids.forEach(id -> awaitEnd(id, Done.class, "shipped"));
    awaitEnd("latecomer", Undone.class, "cancelled");
    assertThat(stock()).isZero();
    assertThat(ledger.held()).isZero();
    assertThat(ledger.paid()).isEqualTo(40 * STOCK);
  }

  @Test
  void cancellations_that_race_with_their_orders_return_all_stock_and_money() {
    List<String> ids = IntStream.range(0, 10).mapToObj(buyer -> "undecided-" + buyer).toList();
    for (String id : ids) {
      place(id, "GOOD");
      assertThat(post(id + "/cancellation", "")).isEqualTo(202);
    }

    ids.forEach(id -> awaitEnd(id, Undone.class, "cancelled"));
    assertThat(stock()).isEqualTo(STOCK);
    assertThat(ledger.held()).isZero();
  }

  @Test
  void three_simultaneous_clicks_are_accepted_and_charge_once() throws Exception {
    String id = "impatient";
    placeSimultaneously(List.of(id, id, id));

    shipAndExpectOneCharge(id);
    place(id, "GOOD");
    assertThat(status(id)).isEqualTo("shipped");
  }

  @Test
  void a_different_order_with_the_same_id_is_a_conflict() {
    String id = "reused";
    place(id, "GOOD");
    var other = new OrderController.Cart(product, "DECLINED");

    assertThat(post(id, other)).isEqualTo(409);
    shipAndExpectOneCharge(id);
    assertThat(post(id, other)).isEqualTo(409);
  }

  @Test
  void a_request_that_is_repeated_after_the_retention_starts_no_second_saga() {
    String id = "forgotten";
    place(id, "GOOD");
    shipAndExpectOneCharge(id);
    // The log deletes these rows when the saga's retention ends.
    jdbc.update("delete from tx_log where tx = ?", id);
    jdbc.update("delete from tx_head where tx = ?", id);
    await().atMost(TIMEOUT).until(() -> sagas.outcome(id).isEmpty());

    place(id, "GOOD");

    assertThat(sagas.outcome(id)).isEmpty();
    assertThat(post(id, new OrderController.Cart(product, "DECLINED"))).isEqualTo(409);
    assertThat(provider.requests()).containsExactly("create 200", "capture 200");
    assertThat(status(id)).isEqualTo("shipped");
  }

  @Test
  void a_request_that_is_repeated_after_a_price_change_is_accepted() {
    String id = "repriced";
    place(id, "GOOD");
    shipAndExpectOneCharge(id);
    jdbc.update("update product set cents = 45 where name = ?", product);

    place(id, "GOOD");
  }

  private void shipAndExpectOneCharge(String id) {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ledger.held()).isEqualTo(40));
    deliverWebhooks();
    assertThat(post(id + "/parcel", "parcel-1")).isEqualTo(202);
    awaitEnd(id, Done.class, "shipped");
    assertThat(provider.requests()).containsExactly("create 200", "capture 200");
    assertThat(ledger.paid()).isEqualTo(40);
    assertThat(stock()).isEqualTo(STOCK - 1);
  }

  private void placeSimultaneously(List<String> ids) throws Exception {
    var start = new CyclicBarrier(ids.size());
    try (var buyers = Executors.newCachedThreadPool()) {
      for (var placed : buyers.invokeAll(ids.stream().map(id -> buyer(id, start)).toList())) {
        placed.get();
      }
    }
  }

  private Callable<String> buyer(String id, CyclicBarrier start) {
    return () -> {
      start.await();
      place(id, "GOOD");
      return id;
    };
  }

  private void awaitEnd(String id, Class<?> outcome, String status) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(sagas.outcome(id)).containsInstanceOf(outcome));
    assertThat(status(id)).isEqualTo(status);
  }
}
