package io.quorate.core.tx.runtime;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.tx.host.CoordinatorHost;
import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.JoinableLog;
import io.quorate.core.tx.log.LogRecord;
import io.quorate.core.tx.machine.ProtocolId;
import io.quorate.core.tx.machine.TransactionProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A coordinator's access to its current runtime. In active-standby mode ({@link #join}) and
 * active-active mode ({@code share}), there is no runtime while the coordinator is a standby, and a
 * new runtime is created when it becomes active again after losing the log. Thread-safe.
 *
 * @hidden
 */
@Internal
public sealed interface RuntimeHandle extends AutoCloseable
    permits RuntimeHandle.Fixed, ReopeningRuntime {

  /**
   * Starts in active-standby mode, in which this instance runs transactions only while it owns the
   * log exclusively. Returns immediately.
   */
  static RuntimeHandle join(
      JoinableLog log, List<? extends TransactionProtocol<?>> protocols, RuntimeConfig config) {
    return new ReopeningRuntime(CoordinatorHost.join(log, protocols, config), false);
  }

  /** Runs transactions as an equal replica. Returns after the first attempt to join the group. */
  static RuntimeHandle share(
      JoinableLog log, List<? extends TransactionProtocol<?>> protocols, RuntimeConfig config) {
    return share(log, protocols, config, tx -> false);
  }

  /**
   * Runs transactions as an equal replica. Pinned transactions do not move to another replica while
   * this one is a member of the group.
   *
   * @param isPinned whether a transaction depends on resources of this process
   */
  static RuntimeHandle share(
      JoinableLog log,
      List<? extends TransactionProtocol<?>> protocols,
      RuntimeConfig config,
      Predicate<TxId> isPinned) {
    return new ReopeningRuntime(CoordinatorHost.share(log, protocols, config, isPinned), true);
  }

  /** Returns the runtime if it accepts work. */
  Optional<TransactionRuntime> active();

  /**
   * Returns the runtime.
   *
   * @throws CoordinatorStoppedException if this instance stands by
   */
  TransactionRuntime get();

  /**
   * Starts a transaction in this process or, on a standby, writes its first record to the log for
   * the active instance to run.
   *
   * @param enlist creates the first record for the latter case
   */
  default CompletableFuture<Outcome<byte[]>> start(
      ProtocolId id, TxId tx, byte[] input, Function<Instant, LogRecord> enlist) {
    return get().start(id, tx, input);
  }

  /** Reports that the calling thread has added a transaction within an open local transaction. */
  default void onEnlisted(LogRecord begin) {
    active().ifPresent(runtime -> runtime.engine().ownership().onEnlisted(begin));
  }

  /** See {@link TransactionRuntime#outcome}. */
  default Optional<Outcome<byte[]>> outcome(TxId tx) {
    return get().outcome(tx);
  }

  /** See {@link TransactionRuntime#pending}. */
  default Outcome<byte[]> pending(TxId tx) {
    return get().pending(tx);
  }

  /** Returns the epoch of new transactions, or {@link Epoch#NONE} while this instance stands by. */
  default Epoch epoch() {
    return get().epoch();
  }

  /** Returns whether it is certain that the coordinator with this epoch can never write again. */
  default boolean isFenced(long epoch) {
    return get().engine().ownership().isFenced(epoch);
  }

  /** Returns the operator API, which stays valid when the runtime is replaced. */
  default Operator operator() {
    return get().operator();
  }

  /** Returns the coordinator's state. */
  default CoordinatorState state() {
    return get().state();
  }

  @Override
  default void close() {
    get().close();
  }

  /** A runtime that holds the log alone and is never replaced. */
  record Fixed(TransactionRuntime runtime) implements RuntimeHandle {
    @Override
    public Optional<TransactionRuntime> active() {
      return runtime.isRunning() ? Optional.of(runtime) : Optional.empty();
    }

    @Override
    public TransactionRuntime get() {
      return runtime;
    }
  }
}
