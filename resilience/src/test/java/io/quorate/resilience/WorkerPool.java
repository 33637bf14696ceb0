package io.quorate.resilience;

import io.quorate.testkit.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A gRPC server with a fixed thread pool, in virtual time. As in grpc-java, a call passes the queue
 * twice: to be started, and then with its message. A call that is cancelled after the first pass
 * still occupies a thread.
 */
final class WorkerPool {
  private final SimWorld world;
  private final Supplier<Duration> work;
  private final Queue<Runnable> queue = new ArrayDeque<>();
  private int idle;

  WorkerPool(SimWorld world, int threads, Supplier<Duration> work) {
    this.world = world;
    this.work = work;
    idle = threads;
  }

  CompletableFuture<String> call() {
    CompletableFuture<String> response = new CompletableFuture<>();
    queue.add(() -> {
      if (!response.isDone()) {
        queue.add(() -> handle(response));
      }
    });
    dispatch();
    return response;
  }

  private void handle(CompletableFuture<String> response) {
    idle--;
    world.after(
        work.get(),
        () -> {
          idle++;
          dispatch();
          response.complete("done");
        });
  }

  private void dispatch() {
    while (idle > 0 && !queue.isEmpty()) {
      queue.remove().run();
    }
  }
}
