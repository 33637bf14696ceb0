package io.quorate.core.wal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Blocks callers until their position is durable.
 *
 * <p>Waiters are kept on a lock-free stack, which the writer drains after each fsync. The writer
 * wakes every waiter itself. Waking them in a tree, where each wakes two more, frees the writer
 * sooner, but halves the batch size at 16 and 64 threads and makes each waiter depend on the
 * scheduling of others.
 *
 * <p>No wake-up is lost. A waiter pushes itself and then reads {@code durable}; the writer updates
 * {@code durable} and then drains the stack. So either the waiter sees the new position, or the
 * writer sees the waiter.
 */
final class DurableGate {

  /** A parked thread, a future or a callback that waits for a position. */
  private static final class Waiter {
    final long position;
    final @Nullable Thread thread;
    final @Nullable CompletableFuture<Void> future;
    final @Nullable Callback callback;

    /** The next waiter on the stack. Not modified while this one is on the stack. */
    @Nullable Waiter below;

    Waiter(
        long position,
        @Nullable Thread thread,
        @Nullable CompletableFuture<Void> future,
        @Nullable Callback callback) {
      this.position = position;
      this.thread = thread;
      this.future = future;
      this.callback = callback;
    }
  }

  /**
   * A callback that runs once, although the writer and the registering thread may race to invoke
   * it.
   */
  private static final class Callback {
    private final Consumer<@Nullable WalPoisonedException> listener;
    private final AtomicBoolean invoked = new AtomicBoolean();

    Callback(Consumer<@Nullable WalPoisonedException> listener) {
      this.listener = listener;
    }

    void invoke(@Nullable WalPoisonedException why) {
      if (invoked.compareAndSet(false, true)) {
        listener.accept(why);
      }
    }
  }

  private final String directory;
  private final Completions completions;
  private final AtomicReference<@Nullable Waiter> top = new AtomicReference<>();
  private volatile long durable;
  private volatile @Nullable Throwable failure;

  DurableGate(String directory, long durable, Completions completions) {
    this.directory = directory;
    this.durable = durable;
    this.completions = completions;
  }

  /** Returns the position up to which the log is durable. It never decreases. */
  long durable() {
    return durable;
  }

  /** Returns the failure that stopped the writer, or null. */
  @Nullable WalPoisonedException failure() {
    Throwable cause = failure;
    return cause == null ? null : new WalPoisonedException(directory, durable, cause);
  }

  /** Returns whether {@code position} is durable, and throws if it never will be. */
  boolean isOpenFor(long position) {
    // Read first, because the durable position is final once a failure is visible.
    WalPoisonedException poisoned = failure();
    if (durable >= position) {
      return true;
    }
    if (poisoned != null) {
      throw poisoned;
    }
    return false;
  }

  /** Blocks until {@code position} is durable. Preserves the interrupt status. */
  void await(long position) {
    if (isOpenFor(position)) {
      return;
    }
    push(new Waiter(position, Thread.currentThread(), null, null));
    boolean interrupted = false;
    try {
      while (!isOpenFor(position)) {
        LockSupport.park(this);
        interrupted |= Thread.interrupted();
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Returns a future that completes when {@code position} is durable. Cancelling it does not affect
   * the log.
   */
  CompletableFuture<Void> whenDurable(long position) {
    CompletableFuture<Void> future = new CompletableFuture<>();
    if (!completeIfOpen(future, position)) {
      push(new Waiter(position, null, future, null));
      completeIfOpen(future, position);
    }
    return future;
  }

  /**
   * Invokes a callback on the writer thread, or on the calling thread if the result is already
   * known.
   */
  void whenDurable(long position, Consumer<@Nullable WalPoisonedException> listener) {
    Callback callback = new Callback(listener);
    if (!invokeIfOpen(callback, position)) {
      push(new Waiter(position, null, null, callback));
      invokeIfOpen(callback, position);
    }
  }

  private boolean invokeIfOpen(Callback callback, long position) {
    WalPoisonedException why = null;
    try {
      if (!isOpenFor(position)) {
        return false;
      }
    } catch (WalPoisonedException poisoned) {
      why = poisoned;
    }
    callback.invoke(why);
    return true;
  }

  private boolean completeIfOpen(CompletableFuture<Void> future, long position) {
    try {
      return isOpenFor(position) && future.complete(null);
    } catch (WalPoisonedException poisoned) {
      return future.completeExceptionally(poisoned);
    }
  }

  private void push(Waiter waiter) {
    do {
      waiter.below = top.get();
    } while (!top.compareAndSet(waiter.below, waiter));
  }

  /**
   * Releases all waiters whose position is at most {@code position}. Only the writer calls this.
   */
  void advance(long position) {
    durable = position;
    releaseUpTo(position);
  }

  /** Records a fatal failure and releases all waiters. Only the writer calls this. */
  void fail(Throwable cause) {
    failure = cause;
    releaseUpTo(Long.MAX_VALUE);
  }

  private void releaseUpTo(long position) {
    List<Waiter> futures = new ArrayList<>();
    Waiter next;
    for (Waiter waiter = top.getAndSet(null); waiter != null; waiter = next) {
      next = waiter.below;
      if (waiter.position > position) {
        push(waiter);
      } else if (waiter.thread != null) {
        LockSupport.unpark(waiter.thread);
      } else if (waiter.callback != null) {
        invokeIfOpen(waiter.callback, waiter.position);
      } else {
        futures.add(waiter);
      }
    }
    if (!futures.isEmpty()) {
      futures.sort(Comparator.comparingLong(waiter -> waiter.position));
      completions.run(() -> futures.forEach(this::complete));
    }
  }

  private void complete(Waiter waiter) {
    if (waiter.future != null) {
      completeIfOpen(waiter.future, waiter.position);
    }
  }
}
