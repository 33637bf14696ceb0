package io.quorate.core.tx.runtime;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The callers that wait for the outcomes of transactions. Their futures are completed on a separate
 * thread, so that code chained to them may wait for the same transaction without blocking it.
 */
final class OutcomeWaiters {
  private final Map<TxId, Set<CompletableFuture<Outcome<byte[]>>>> waiting =
      new ConcurrentHashMap<>();
  private final Executor detached;

  OutcomeWaiters(ThreadFactory threads) {
    detached = task -> threads.newThread(task).start();
  }

  /** Adds a caller until it is answered or cancels its future. */
  void add(TxId tx, CompletableFuture<Outcome<byte[]>> caller) {
    waiting.compute(
        tx,
        (id, known) -> {
          Set<CompletableFuture<Outcome<byte[]>>> all =
              known == null ? HashSet.newHashSet(1) : known;
          all.add(caller);
          return all;
        });
    var unused =
        caller.whenComplete(
            (outcome, givenUp) -> {
              if (givenUp != null) {
                remove(tx, caller);
              }
            });
  }

  /**
   * Completes all callers that wait for this transaction now.
   *
   * @param starter the only one whose chained code inherits the present thread's thread-locals
   */
  @SuppressWarnings("UndefinedEquals") // A future equals itself alone.
  void tell(
      TxId tx, Outcome<byte[]> outcome, @Nullable CompletableFuture<Outcome<byte[]>> starter) {
    Set<CompletableFuture<Outcome<byte[]>>> callers = waiting.remove(tx);
    if (callers != null) {
      callers.forEach(
          caller ->
              caller.completeAsync(
                  () -> outcome, caller.equals(starter) ? Thread::startVirtualThread : detached));
    }
  }

  /** Tells all callers that wait for this transaction now that its outcome is not known here. */
  void tellUnknown(TxId tx) {
    tell(tx, new Outcome.Pending<>(tx, Outcome.Direction.UNDECIDED, List.of()), null);
  }

  /** Fails one caller with the reason why it gets no outcome. */
  void refuse(TxId tx, CompletableFuture<Outcome<byte[]>> caller, Exception why) {
    remove(tx, caller);
    detached.execute(() -> caller.completeExceptionally(why));
  }

  /** Removes a caller that waits no longer. */
  @SuppressWarnings({
    "UndefinedEquals",
    "CollectionUndefinedEquality"
  }) // A future equals itself alone.
  void remove(TxId tx, CompletableFuture<Outcome<byte[]>> caller) {
    waiting.computeIfPresent(
        tx,
        (id, callers) -> {
          callers.remove(caller);
          return callers.isEmpty() ? null : callers;
        });
  }

  /** The transactions that callers wait for. */
  List<TxId> awaited() {
    return List.copyOf(waiting.keySet());
  }
}
