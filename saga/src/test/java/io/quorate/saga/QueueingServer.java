package io.quorate.saga;

import io.quorate.core.time.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;

/**
 * A participant with a few workers and an unbounded FIFO queue. Like a servlet container, it also
 * serves the requests whose caller has given up.
 */
final class QueueingServer {
  private final Timers timers;
  private final Queue<CountDownLatch> queue = new ArrayDeque<>();
  private int idleWorkers;
  private Duration serviceTime;
  private boolean isStalled;

  QueueingServer(Timers timers, int workers, Duration serviceTime) {
    this.timers = timers;
    this.idleWorkers = workers;
    this.serviceTime = serviceTime;
  }

  /** Blocks until the request has been served. */
  void request() throws InterruptedException {
    var response = new CountDownLatch(1);
    change(() -> queue.add(response));
    response.await();
  }

  void stall() {
    change(() -> isStalled = true);
  }

  void resume() {
    change(() -> isStalled = false);
  }

  void takes(Duration perRequest) {
    change(() -> serviceTime = perRequest);
  }

  /** Loses the queued requests, whose callers time out, and resumes. */
  void restart() {
    change(queue::clear);
    resume();
  }

  private synchronized void change(Runnable change) {
    change.run();
    while (!isStalled && idleWorkers > 0 && !queue.isEmpty()) {
      idleWorkers--;
      CountDownLatch response = queue.remove();
      timers.after(
          serviceTime,
          () -> {
            change(() -> idleWorkers++);
            response.countDown();
          });
    }
  }
}
