package io.quorate.core.tx.runtime;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.FencedException;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.Standing;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Passes requests to transactions and returns the state after each. A request is answered by the
 * job that processes it, or by the code that finds that the transaction has left memory.
 */
final class RequestDispatcher {
  private final TransactionRuntime runtime;

  RequestDispatcher(TransactionRuntime runtime) {
    this.runtime = runtime;
  }

  /**
   * Gives a transaction an input; loads it from the log where it is not in memory.
   *
   * @return its state after the input; fails with {@link IllegalArgumentException} when the log
   *     does not know the id
   * @throws CoordinatorStoppedException when this coordinator does not work any more
   */
  CompletableFuture<Standing> ask(TxId tx, Function<Instant, Input> input) {
    runtime.requireRunning();
    CompletableFuture<Standing> told = new CompletableFuture<>();
    feed(tx, input, told);
    return told;
  }

  private void feed(TxId tx, Function<Instant, Input> input, CompletableFuture<Standing> told) {
    runtime.requireRunning();
    LiveTransaction<?> target = runtime.live(tx);
    if (target != null) {
      feed(target, input, told);
    } else if (!TransactionLoader.load(
        runtime, tx, () -> {}, loaded -> feed(loaded, input, told))) {
      told.completeExceptionally(cannotTakeUp(tx));
    }
  }

  private void feed(
      LiveTransaction<?> target, Function<Instant, Input> input, CompletableFuture<Standing> told) {
    target.feed(
        input,
        (standing, refused) -> {
          if (refused != null) {
            told.completeExceptionally(refused);
          } else {
            told.complete(standing);
          }
        },
        () -> feedAgain(target.tx(), input, told));
  }

  private void feedAgain(
      TxId tx, Function<Instant, Input> input, CompletableFuture<Standing> told) {
    try {
      Optional<TransactionView> view = runtime.views().of(tx);
      if (view.isPresent() && view.get().isEnded()) {
        told.complete(view.get().standing());
      } else if (runtime.recovery().whySetAside(tx) != null) {
        told.completeExceptionally(cannotTakeUp(tx));
      } else {
        feed(tx, input, told);
      }
    } catch (RuntimeException failed) {
      told.completeExceptionally(failed);
    }
  }

  RuntimeException cannotTakeUp(TxId tx) {
    String why = runtime.recovery().whySetAside(tx);
    return why == null
        ? new IllegalArgumentException("transaction " + tx + " is not known to this log")
        : new IllegalStateException("transaction " + tx + " cannot be loaded: " + why);
  }

  /** The exception for a caller when it is not known whether its input was taken. */
  static RuntimeException notTaken(TxId tx, Throwable failed) {
    return switch (failed) {
      case LogUnavailableException away -> away;
      case IndeterminateException unknown -> unknown;
      case FencedException fenced ->
          new CoordinatorStoppedException("another coordinator has taken over: " + fenced, fenced);
      default -> new IllegalStateException("transaction %s: %s".formatted(tx, failed), failed);
    };
  }
}
