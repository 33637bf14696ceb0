package shipping;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;

/** Concurrent callers that place orders until they are closed, or have made 100,000 attempts. */
final class Load implements AutoCloseable {
  final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger attempts = new AtomicInteger();
  private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(4);

  Load(String name, Checkout checkout) {
    for (int caller = 0; caller < 4; caller++) {
      callers.scheduleWithFixedDelay(() -> place(name, checkout), 0, 50, TimeUnit.MILLISECONDS);
    }
  }

  private void place(String name, Checkout checkout) {
    int attempt = attempts.incrementAndGet();
    if (attempt >= 100_000) {
      callers.shutdown();
    }
    try {
      checkout.place(name + attempt);
      acknowledged.add(name + attempt);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException expected) {
      // Orders fail while the broker is unavailable.
    }
  }

  @Override
  public void close() {
    callers.shutdown();
  }

  boolean hasStopped() {
    return callers.isTerminated();
  }

  /** Runs the instance that is killed. */
  public static void main(String[] args) throws Exception {
    var shop = SpringApplication.run(ShippingApplication.class, args);
    new Load("victim", shop.getBean(Checkout.class));
    // Standard input ends when the test's process exits, so this one is never left behind.
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }
}
