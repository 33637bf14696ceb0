package io.quorate.core.tx.runtime;

import io.quorate.core.internal.Internal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * For coordinators: a caller that stops waiting for an outcome must leave nothing in the runtime.
 *
 * @hidden
 */
@Internal
public final class OutcomeFutures {
  private OutcomeFutures() {}

  /**
   * As {@code thenApply}; when the result is cancelled or times out, {@code source} is abandoned.
   */
  public static <A, B> CompletableFuture<B> mapped(
      CompletableFuture<A> source, Function<A, B> map) {
    CompletableFuture<B> result = source.thenApply(map);
    var unused = result.whenComplete((outcome, failed) -> abandon(source));
    return result;
  }

  /** Ends the wait; the transaction continues. */
  public static void abandon(CompletableFuture<?> answer) {
    if (!answer.isDone()) {
      answer.completeExceptionally(new Abandoned());
    }
  }

  /** Without a stack trace, which would cost more than the rest of a poll. */
  private static final class Abandoned extends CompletionException {
    private static final long serialVersionUID = 1;

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Changes nothing.
    public Throwable fillInStackTrace() {
      return this;
    }
  }
}
