package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Refusal;
import io.quorate.saga.PlaceOrderExample.Hold;
import io.quorate.saga.PlaceOrderExample.Order;
import io.quorate.saga.PlaceOrderExample.Payment;
import io.quorate.saga.PlaceOrderExample.Stock;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the chapter's larger definition with a payment service that assigns its own IDs. */
final class PlaceOrderExampleTest {
  private static final class Shop implements Stock, Payment {
    final Map<String, String> idsByKey = new ConcurrentHashMap<>();
    final Map<String, String> states = new ConcurrentHashMap<>();

    @Override
    public Hold hold(String key, String sku) {
      return new Hold("A1");
    }

    @Override
    public void release(String key) {}

    @Override
    public String authorize(String key, long cents) {
      String id = idsByKey.computeIfAbsent(key, absent -> "auth-" + cents);
      states.putIfAbsent(id, "authorized");
      return id;
    }

    @Override
    public void voidIt(String key) {
      states.put(idsByKey.get(key), "voided");
    }

    @Override
    public void capture(String key, String authorization) {
      if (states.replace(authorization, "captured") == null) {
        throw new Refusal("no such authorization: " + authorization);
      }
    }
  }

  @Test
  void the_capture_finds_its_authorization(@TempDir Path directory) throws Exception {
    var shop = new Shop();
    var order = new Order("7", "lamp", 500);

    String result = PlaceOrderExample.place(directory, shop, shop, (key, shelf) -> {}, order);

    assertThat(shop.states).as(result).containsExactly(Map.entry("auth-500", "captured"));
  }
}
