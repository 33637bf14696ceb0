package io.quorate.core.internal.tx.engine;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.Input;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.Standing;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which transactions an engine runs, and under which epoch. The {@code ownership} package
 * implements it for a process that holds the whole log, and for an equal replica. Implementations
 * are thread-safe.
 */
public interface Ownership {
  /** Starts looking for due transactions in the background. */
  void start();

  /** Looks for due transactions without waiting for the next poll. */
  void nudge();

  /** Reports that the calling thread has added a transaction within an open local transaction. */
  default void onEnlisted(LogRecord begin) {}

  /** Stops looking for due transactions. Idempotent. */
  void stop();

  /** Waits until the background work no longer accesses the log. */
  void awaitStopped(Duration timeout);

  /** Returns the epoch under which a new transaction begins. */
  Epoch epochForNew();

  /** Returns whether it is certain that the coordinator with this epoch can never write again. */
  boolean isFenced(long epoch);

  /**
   * Returns whether this protocol belongs to another kind of coordinator on the same log, as a TCC
   * transaction does for a saga coordinator.
   */
  boolean isOfAnotherKind(ProtocolId id);

  /** Returns why this process skips a transaction, or {@code null} if it does not. */
  @Nullable String quarantineReason(TxId tx);

  /**
   * Forwards a request to the transaction's owner. Returns false if the caller should {@link #load}
   * the transaction and deliver the request itself.
   */
  default boolean forward(
      TxId tx, Function<Instant, Input> input, CompletableFuture<Standing> result) {
    return false;
  }

  /**
   * Loads a transaction for a request.
   *
   * @param onLoaded receives the transaction, in time to queue a job before it becomes idle
   * @return false if the transaction is unknown or cannot be loaded
   */
  boolean load(TxId tx, Consumer<LiveTransaction<?>> onLoaded);

  /**
   * Reads a transaction after an append has caused a sequence conflict.
   *
   * @return empty if the log no longer contains the transaction, or resuming it requires a claim
   */
  Optional<ResumePoint> reload(TxId tx);

  /**
   * Schedules another attempt to load a transaction that the log may not report as due, because the
   * log was unavailable for it or its quarantine has expired.
   */
  void retryLater(TxId tx);

  /**
   * Runs an action with the epoch under which it may append to a transaction that is not in memory.
   */
  default CompletableFuture<Standing> whileOwning(TxId tx, Function<Epoch, Standing> action) {
    return CompletableFuture.completedFuture(epochForNew()).thenApply(action);
  }

  /** Reports that a transaction has left memory, for any reason. */
  void onEvicted(LiveTransaction<?> transaction);
}
