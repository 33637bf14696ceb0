package io.quorate.saga;

import io.quorate.core.internal.concurrent.Scheduler;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.IndeterminateException;
import io.quorate.core.tx.log.LogFullException;
import io.quorate.core.tx.runtime.OutcomeFutures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Waits until a saga's first record is durable in the log, without waiting for the saga's outcome.
 */
final class DurableStart {

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(25);

  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
  private final Scheduler scheduler;

  DurableStart(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /**
   * Reports that this request, rather than an earlier one with the same ID, has written the first
   * record.
   */
  void onBegun() {
    begun.complete(true);
  }

  /**
   * Waits until the saga exists, and then abandons {@code outcome} so that the runtime does not
   * keep it in memory.
   *
   * @param isInLog returns whether the log has the saga, which another request may have written;
   *     throws if the stored saga has a different definition or input
   */
  void await(TxId id, CompletableFuture<Outcome<byte[]>> outcome, BooleanSupplier isInLog)
      throws LogFullException {
    try {
      var unused = outcome.whenComplete((result, failure) -> begun.complete(false));
      while (!awaitBegun()) {
        // Throws the failure of a start that was rejected.
        Outcome<byte[]> last =
            outcome.isDone() ? OutcomeFutures.await(outcome, null, outcome::join) : null;
        if ((last != null && !(last instanceof Outcome.Pending)) || isInLog.getAsBoolean()) {
          return;
        }
        if (last != null) {
          throw new IndeterminateException(
              "saga %s may or may not have started; start it again with the same id".formatted(id),
              new IllegalStateException("the coordinator reported " + last));
        }
      }
    } finally {
      OutcomeFutures.abandon(outcome);
    }
  }

  private boolean awaitBegun() {
    scheduler.await(begun, CHECK_INTERVAL);
    return begun.getNow(false);
  }
}
