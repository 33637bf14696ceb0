package io.quorate.raft.internal.replica;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A read of the state machine, which runs on its executor.
 *
 * @param lookup reads the state; must not change it
 * @param result completed with the lookup's result or exception, or with a {@link
 *     io.quorate.raft.RaftException}
 */
public record ReadTask<T>(Supplier<T> lookup, CompletableFuture<T> result) {
  public ReadTask {
    requireNonNull(lookup, "lookup");
    requireNonNull(result, "result");
  }

  void run() {
    try {
      result.complete(lookup.get());
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }
}
