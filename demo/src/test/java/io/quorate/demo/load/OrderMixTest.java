package io.quorate.demo.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.demo.wire.Line;
import io.quorate.demo.wire.Order;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OrderMixTest {
  private static final int ORDERS = 3_000;

  private static List<Order> orders(long seed) {
    OrderMix mix = new OrderMix(seed, ORDERS);
    return IntStream.range(0, ORDERS).mapToObj(mix::order).toList();
  }

  @Test
  void a_seed_replays_the_same_orders_and_the_same_kills() {
    assertThat(orders(5)).isEqualTo(orders(5)).isNotEqualTo(orders(6));
    assertThat(new OrderMix(5, ORDERS).killAfter(0, 2))
        .isEqualTo(new OrderMix(5, ORDERS).killAfter(0, 2));
    assertThat(new OrderMix(5, ORDERS).repeat(17)).isEqualTo(new OrderMix(5, ORDERS).repeat(17));
  }

  @Test
  void the_mix_has_declined_slow_and_duplicate_orders() {
    List<Order> orders = orders(1);
    assertThat(fraction(orders, order -> order.getCard().equals("declined"))).isBetween(0.02, 0.06);
    assertThat(fraction(orders, order -> order.getCard().equals("slow"))).isBetween(0.003, 0.02);
    assertThat(fraction(orders, order -> order.getAddress().equals("mountains")))
        .isBetween(0.003, 0.02);
    OrderMix mix = new OrderMix(1, ORDERS);
    for (OrderMix.Repeat repeat : OrderMix.Repeat.values()) {
      assertThat(IntStream.range(0, ORDERS).filter(n -> mix.repeat(n) == repeat).count())
          .as(repeat.toString())
          .isGreaterThan(ORDERS / 100);
    }
  }

  private static double fraction(List<Order> orders, java.util.function.Predicate<Order> which) {
    return (double) orders.stream().filter(which).count() / orders.size();
  }

  @Test
  void demand_for_rare_items_exceeds_their_stock() {
    OrderMix mix = new OrderMix(1, ORDERS);
    long wanted =
        orders(1).stream()
            .flatMap(order -> order.getLinesList().stream())
            .filter(line -> line.getSku().startsWith("rare"))
            .mapToLong(Line::getQuantity)
            .sum();
    assertThat(wanted).isGreaterThan(mix.rareInitial() * OrderMix.RARE_ITEMS);
  }

  @Test
  void order_lines_are_sorted_to_prevent_deadlocks() {
    // All orders lock their items in the same sequence: rare items first, then by name.
    assertThat(orders(9))
        .allSatisfy(order ->
            assertThat(
                    order.getLinesList().stream()
                        .map(line -> line.getSku().startsWith("rare") ? "" : line.getSku())
                        .toList())
                .isSorted()
                .doesNotHaveDuplicates());
  }

  @Test
  void kills_are_spread_over_the_run() {
    for (long seed = 0; seed < 500; seed++) {
      OrderMix mix = new OrderMix(seed, 100);
      assertThat(mix.killAfter(0, 2)).isBetween(25, 40);
      assertThat(mix.killAfter(1, 2)).isBetween(60, 73);
    }
  }

  @Test
  void a_mix_without_orders_is_refused() {
    assertThatThrownBy(() -> new OrderMix(1, 0)).hasMessage("orders: 0 (expected: >= 1)");
  }
}
