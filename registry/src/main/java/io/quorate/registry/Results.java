package io.quorate.registry;

import io.quorate.registry.internal.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Results for users. What they do with one runs on threads of their own: it may take long, or wait
 * for another result, which the event loop has to bring.
 */
final class Results {
  private final EventLoop loop;
  private final Executor executor;

  /**
   * Results of an event loop.
   *
   * @param executor runs what users do with them
   */
  Results(EventLoop loop, Executor executor) {
    this.loop = loop;
    this.executor = executor;
  }

  /** The result of a call that is made on the loop. */
  <T> CompletableFuture<T> ask(Supplier<CompletableFuture<T>> call) {
    CompletableFuture<Void> begun = CompletableFuture.runAsync(() -> {}, loop);
    return of(begun.thenCompose(here -> call.get()));
  }

  /** A result that the loop has, or will have. */
  <T> CompletableFuture<T> of(CompletableFuture<T> own) {
    if (own.isDone()) {
      return own.copy(); // What follows runs on the thread that asks.
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        own.whenComplete(
            (value, failure) ->
                tell(
                    () -> {
                      if (failure == null) {
                        result.complete(value);
                      } else {
                        result.completeExceptionally(failure);
                      }
                    }));
    return result;
  }

  /** What a user's code makes of a result on the way; what follows is on the loop again. */
  <T> CompletableFuture<T> from(Supplier<T> code) {
    return CompletableFuture.supplyAsync(code, executor).thenApplyAsync(made -> made, loop);
  }

  /** Completes a result. */
  void tell(Runnable completion) {
    try {
      executor.execute(completion);
    } catch (RejectedExecutionException closed) {
      completion.run();
    }
  }
}
