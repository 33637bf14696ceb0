package io.quorate.demo;

import io.grpc.ManagedChannel;
import io.quorate.core.time.Ticker;
import io.quorate.demo.check.Finding;
import io.quorate.demo.load.Visitors;
import io.quorate.demo.view.Screen;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/**
 * Demonstrates load shedding: slows down the stock service and overloads it with product views. The
 * service must reject product views while it continues to serve orders.
 */
final class OverloadTrial {
  private static final int VISITORS = 60;
  private static final Duration DELAY = Duration.ofMillis(100);
  private static final Duration DURATION = Duration.ofSeconds(5);

  /** On a busy machine, the visitors may not even have connected after {@link #DURATION}. */
  private static final Duration DURATION_MAX = Duration.ofSeconds(30);

  private final Load load;
  private final Shop shop;
  private final Screen screen;
  private final Ticker ticker;

  OverloadTrial(Load load, Shop shop, Screen screen, Ticker ticker) {
    this.load = load;
    this.shop = shop;
    this.screen = screen;
    this.ticker = ticker;
  }

  /**
   * Runs the trial and reports whether load was shed.
   *
   * @param orders the total number of orders in the demo, of which 5% are placed during the trial
   */
  Finding run(int orders) throws IOException, InterruptedException {
    shop.delayStock(DELAY);
    ManagedChannel channel = shop.stockChannel();
    int before = load.answered();
    long began = ticker.nanos();
    load.admit(orders / 4);
    try (Visitors visitors = new Visitors(channel, VISITORS)) {
      boolean hadOrders = orders / 4 > before;
      boolean sawShedding = false;
      while (ticker.nanos() - began
          < (sawShedding || shop.isUnderManualControl() ? DURATION : DURATION_MAX).toNanos()) {
        load.watch(orders, "answered, stock is slow");
        sawShedding = visitors.refused() > 0 && (load.answered() > before || !hadOrders);
      }
      int answered = load.answered() - before;
      long views = visitors.answered() + visitors.refused();
      String figures =
          String.format(
              Locale.ROOT,
              "%,d orders answered in %.1f s, %,d of %,d product views refused",
              answered,
              (ticker.nanos() - began) / 1e9,
              visitors.refused(),
              views);
      screen.event("slow", "stock takes 100 ms longer: " + figures);
      return new Finding("orders went on while stock was slow", figures, sawShedding).ofCoverage();
    } finally {
      channel.shutdownNow();
      if (shop.stockDelay().equals(DELAY) || !shop.isUnderManualControl()) {
        shop.delayStock(Duration.ZERO);
      }
    }
  }
}
