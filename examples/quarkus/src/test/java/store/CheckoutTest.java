package store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Places orders over HTTP, and compares their outcomes with the rows in the database. */
@Timeout(300)
@TestMethodOrder(MethodOrderer.MethodName.class)
class CheckoutTest {
  private static Store store;

  @BeforeAll
  static void start() throws Exception {
    store = new Store();
    store.start();
  }

  @AfterAll
  static void stop() throws Exception {
    try (Store stopping = store) {
      stopping.stop();
      assertThat(stopping.log()).contains("coordinator stopped").doesNotContain(" ERROR ");
    }
  }

  @Test
  void a_declined_card_returns_the_item() throws Exception {
    store.addProduct("sofa", 1);
    var order = new Order("declined", "sofa", 899_00);
    store.place(List.of(order));

    store.assertEnds(order, "undone: charge refused: card declined");
    assertThat(store.stock("sofa")).isEqualTo(1);
    System.out.println("a declined card: " + store.awaitOutcome(order));
  }

  @Test
  void a_repeated_order_takes_the_last_item_once() throws Exception {
    store.addProduct("desk", 1);
    var first = new Order("first", "desk", 80_00);
    store.place(List.of(first));
    store.place(List.of(first));
    store.assertEnds(first, "done");
    var second = new Order("second", "desk", 80_00);
    store.place(List.of(second));

    store.assertEnds(second, "undone: reserve refused: sold out");
    assertThat(store.stock("desk")).isZero();
    System.out.println("the last item: " + store.awaitOutcome(first));
    System.out.println("one more: " + store.awaitOutcome(second));
  }

  @Test
  void simultaneous_copies_of_an_order_are_all_accepted_and_charged_once() throws Exception {
    store.addProduct("stool", 10);
    var order = new Order("copied", "stool", 20_00);
    // While the table is locked against writes, no copy can see another's row.
    try (var holder = store.connect();
        var lock = holder.createStatement()) {
      holder.setAutoCommit(false);
      lock.execute("lock table purchase in share mode");
      var copies = List.of(store.put(order), store.put(order));
      String waiting = "select pid from pg_locks where not granted";
      await().atMost(Store.HANG).until(() -> store.query(waiting).size() >= 2);
      holder.rollback();
      assertThat(copies).allSatisfy(put -> assertThat(put.join().statusCode()).isEqualTo(204));
    }

    store.assertEnds(order, "done");
    assertThat(store.stock("stool")).isEqualTo(9);
  }

  @Test
  void an_id_cannot_be_used_for_another_order() throws Exception {
    store.addProduct("bed", 2);
    var order = new Order("reused", "bed", 90_00);
    store.place(List.of(order));

    assertThat(store.put(new Order("reused", "bed", 10_00)).join().statusCode()).isEqualTo(409);
    store.assertEnds(order, "done");
  }

  @Test
  void an_order_keeps_its_outcome_after_the_logs_retention() throws Exception {
    store.addProduct("shelf", 2);
    var order = new Order("old", "shelf", 30_00);
    store.place(List.of(order));
    store.assertEnds(order, "done");
    store.execute("delete from tx_head where tx = 'order/old'");
    store.execute("delete from tx_log where tx = 'order/old'");

    store.place(List.of(order));

    store.assertEnds(order, "done");
    assertThat(store.stock("shelf")).isEqualTo(1);
  }

  @Test
  void an_order_outlasts_errors_of_the_stock_table() throws Exception {
    store.addProduct("rug", 1);
    // The first five updates fail, because a rollback does not reset a sequence.
    store.execute("create sequence updates");
    store.execute(
        "alter table product add constraint failing check (nextval('updates') > 5) not valid");
    var order = new Order("patient", "rug", 40_00);
    store.place(List.of(order));

    try {
      store.assertEnds(order, "done");
    } finally {
      store.execute("alter table product drop constraint failing");
    }
    assertThat(store.stock("rug")).isZero();
  }

  @Test
  void an_invalid_order_is_not_stored() throws Exception {
    store.addProduct("chair", 1);
    for (var order : List.of(new Order("bad", "piano", 1), new Order("bad", "chair", 0))) {
      assertThat(store.put(order).join().statusCode()).isEqualTo(400);
    }
    assertThat(store.query("select id from purchase")).doesNotContain("bad");
  }

  @Test
  void simultaneous_orders_for_one_versioned_row_are_all_done() throws Exception {
    store.addProduct("lamp", 100);
    var orders = IntStream.range(0, 60).mapToObj(n -> new Order("n" + n, "lamp", 49_00)).toList();
    store.place(orders);

    for (Order order : orders) {
      store.assertEnds(order, "done");
    }
    assertThat(store.stock("lamp")).isEqualTo(40);
    System.out.println("60 simultaneous orders for one versioned row: all are Done");
  }
}
