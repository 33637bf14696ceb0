package store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The payment service is unavailable, or its calls compete for one row. */
@Tag("long")
@Timeout(900)
@TestMethodOrder(MethodOrderer.MethodName.class)
class PaymentFaultsTest {
  @Test
  void an_order_outlasts_an_outage_of_90_seconds() throws Exception {
    try (var store = new Store();
        var proxy = new PaymentsProxy(store::payments)) {
      store.start("-Dpayments.url=" + proxy.url());
      store.addProduct("lamp", 1);
      var order = new Order("waiting", "lamp", 49_00);

      proxy.isDown = true;
      store.place(List.of(order));
      Thread.sleep(Duration.ofSeconds(90));
      assertThat(store.outcome(order)).isEqualTo("pending");
      proxy.isDown = false;

      store.assertEnds(order, "done");
      System.out.println("an order during a payment outage of 90 s: " + store.outcome(order));
    }
  }

  @Test
  void payments_that_lose_a_race_use_no_attempt() throws Exception {
    try (var store = new Store();
        var proxy = new PaymentsProxy(store::payments)) {
      store.start("-Dpayments.url=" + proxy.url());
      store.query("insert into account (owner, cents, version) values ('store', 0, 0) returning 1");
      var orders = new ArrayList<Order>();
      for (int n = 0; n < 60; n++) {
        store.addProduct("item" + n, 1);
        orders.add(new Order("n" + n, "item" + n, 1_00));
      }

      // While the row is locked, several payments read the same version, so some must lose.
      try (Connection holder = store.connect();
          var lock = holder.createStatement()) {
        holder.setAutoCommit(false);
        lock.execute("select * from account for update");
        store.place(orders.subList(0, 5));
        String waiting = "select pid from pg_stat_activity where wait_event_type = 'Lock'";
        await().atMost(Store.HANG).until(() -> store.query(waiting).size() >= 2);
        holder.rollback();
      }
      store.place(orders.subList(5, 60));

      for (Order order : orders) {
        store.assertEnds(order, "done");
      }
      assertThat(store.query("select cents from account")).containsExactly("6000");
      var calls = List.copyOf(proxy.calls);
      assertThat(calls)
          .filteredOn(call -> call.response().startsWith("lost a race: "))
          .as("lost races, of which one must have succeeded later within the same attempt")
          .anyMatch(lost -> calls.contains(new PaymentsProxy.Call(lost.tx(), lost.attempt(), "")));
      System.out.println("60 payments for one versioned row over HTTP: all are Done");
    }
  }
}
