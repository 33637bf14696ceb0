package shipping;

import java.util.concurrent.Semaphore;
import org.springframework.stereotype.Service;

/** The entry point for callers, who wait here while they hold no connection and no lock. */
@Service
class Checkout {
  private final Orders orders;

  Checkout(Orders orders) {
    this.orders = orders;
  }

  private final Semaphore permits = new Semaphore(8, true);

  void place(String id) throws InterruptedException {
    permits.acquire();
    try {
      orders.place(id);
    } finally {
      permits.release();
    }
  }
}
