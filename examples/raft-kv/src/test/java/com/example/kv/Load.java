package com.example.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Concurrent clients, each of which repeats a step until the load is closed. */
final class Load implements AutoCloseable {
  interface Step {
    void run(KvClient client, int number) throws InterruptedException;
  }

  private final List<CompletableFuture<Void>> clients = new ArrayList<>();
  private volatile boolean closed;

  /** Starts the clients. The step receives a client and its number. */
  Load(Cluster cluster, int count, Step step) {
    for (int i = 0; i < count; i++) {
      int number = i;
      Runnable loop =
          () -> {
            try (KvClient client = cluster.client()) {
              while (!closed) {
                step.run(client, number);
              }
            } catch (InterruptedException e) {
              throw new CompletionException(e);
            }
          };
      clients.add(CompletableFuture.runAsync(loop, Thread::startVirtualThread));
    }
  }

  /** Waits for the calls in flight, and throws if any step has failed. */
  @Override
  public void close() {
    closed = true;
    clients.forEach(CompletableFuture::join);
  }
}
