package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Standing;
import io.quorate.core.tx.runtime.CoordinatorStoppedException;
import io.quorate.core.tx.runtime.TransactionView;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Delivers requests, such as cancellations and operator decisions, to transactions. If a
 * transaction is evicted before it has processed a request, the request is delivered again.
 */
public final class RequestDispatcher {
  private final LiveTable live;
  private final Views views;
  private final Ownership ownership;
  private final Lifecycle lifecycle;

  RequestDispatcher(LiveTable live, Views views, Ownership ownership, Lifecycle lifecycle) {
    this.live = live;
    this.views = views;
    this.ownership = ownership;
    this.lifecycle = lifecycle;
  }

  /**
   * Delivers an input to a transaction, loading it or forwarding to its owner if necessary.
   *
   * @return its standing after the input; fails with {@link IllegalArgumentException} if the ID is
   *     unknown
   * @throws CoordinatorStoppedException if this coordinator is closing or has stopped
   */
  CompletableFuture<Standing> dispatch(TxId tx, Function<Instant, Input> input) {
    lifecycle.requireRunning();
    CompletableFuture<Standing> result = new CompletableFuture<>();
    deliver(tx, input, result);
    return result;
  }

  private void deliver(
      TxId tx, Function<Instant, Input> input, CompletableFuture<Standing> result) {
    lifecycle.requireRunning();
    LiveTransaction<?> target = live.get(tx);
    if (target != null) {
      deliver(target, input, result);
    } else if (!ownership.forward(tx, input, result)
        && !ownership.load(tx, loaded -> deliver(loaded, input, result))) {
      result.completeExceptionally(loadFailure(tx));
    }
  }

  private void deliver(
      LiveTransaction<?> target,
      Function<Instant, Input> input,
      CompletableFuture<Standing> result) {
    target.request(
        input,
        (standing, refused) -> {
          if (refused != null) {
            result.completeExceptionally(refused);
          } else {
            result.complete(standing);
          }
        },
        () -> redeliver(target.tx(), input, result));
  }

  private void redeliver(
      TxId tx, Function<Instant, Input> input, CompletableFuture<Standing> result) {
    try {
      Optional<TransactionView> view = views.of(tx);
      if (view.isPresent() && view.get().isEnded() && !canBeRefused(input.apply(Instant.EPOCH))) {
        result.complete(view.get().standing());
      } else if (ownership.quarantineReason(tx) != null) {
        result.completeExceptionally(loadFailure(tx));
      } else {
        deliver(tx, input, result);
      }
    } catch (Throwable failed) {
      result.completeExceptionally(failed);
    }
  }

  /**
   * Returns whether the protocol may reject this input. Such an input is delivered even if the
   * transaction has ended, so that the caller receives the rejection.
   */
  private static boolean canBeRefused(Input input) {
    return input instanceof Input.Resolve || input instanceof Input.Request;
  }

  private RuntimeException loadFailure(TxId tx) {
    String why = ownership.quarantineReason(tx);
    return why == null
        ? new IllegalArgumentException("transaction " + tx + " is not known to this log")
        : new IllegalStateException("transaction " + tx + " cannot be loaded: " + why);
  }

  /** The exception for a caller when it is not known whether its input was applied. */
  public static RuntimeException requestFailure(TxId tx, Throwable failed) {
    return switch (failed) {
      case LogUnavailableException unavailable -> unavailable;
      case IndeterminateException unknown -> unknown;
      case FencedException fenced ->
          new CoordinatorStoppedException("another coordinator has taken over: " + fenced, fenced);
      default -> new IllegalStateException("transaction %s: %s".formatted(tx, failed), failed);
    };
  }
}
