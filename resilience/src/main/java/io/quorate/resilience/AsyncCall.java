package io.quorate.resilience;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call whose result comes later. While an attempt takes longer than most, another one may be made
 * beside it (hedging): the first result counts, and the others are cancelled.
 */
final class AsyncCall<T extends @Nullable Object> {
  private final Environment context;
  private final PolicySettings settings;
  private final Supplier<? extends CompletionStage<T>> task;
  private final boolean idempotent;
  private final Importance importance;
  private final long endNanos;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  /** Guards what follows. */
  private final ReentrantLock lock = new ReentrantLock();

  private final List<One> inFlight = new ArrayList<>();
  private int attempts;
  private int hedges;
  private @Nullable Throwable lastFailure;

  /**
   * A call that has not begun.
   *
   * @param remainingNanos how long it may take
   */
  AsyncCall(
      Environment context,
      PolicySettings settings,
      Supplier<? extends CompletionStage<T>> task,
      boolean idempotent,
      Importance importance,
      long remainingNanos) {
    this.context = context;
    this.settings = settings;
    this.task = task;
    this.idempotent = idempotent;
    this.importance = importance;
    endNanos = context.ticker().nanos() + remainingNanos;
  }

  /** Makes the first attempt. Cancelling the result cancels all attempts. */
  CompletableFuture<T> start() {
    var unused = result.whenComplete((value, failure) -> cancelAll());
    attempt();
    return result;
  }

  /** An attempt under way. */
  private final class One extends Attempt {
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile @Nullable CompletionStage<T> stage;

    /** When another attempt may be made beside it; {@link Long#MAX_VALUE} for never. */
    private long hedgeNanos;

    One(long now) {
      super(context, settings, importance, now, endNanos);
      long after = settings.hedging().nanos();
      hedgeNanos = mayHedge() && after > 0 ? now + after : Long.MAX_VALUE;
      if (hedgeNanos != Long.MAX_VALUE && hedgeNanos - dueNanos < 0) {
        dueNanos = hedgeNanos;
      }
    }

    @Override
    void due(long now) {
      if (hedgeNanos != Long.MAX_VALUE && now - hedgeNanos >= 0) {
        hedgeNanos = Long.MAX_VALUE;
        dueNanos = now;
        context.executor().execute(AsyncCall.this::hedge);
      }
      super.due(now);
    }

    @Override
    void expire(long now) {
      context.executor().execute(() -> end(null, timeout(now, null), true));
    }

    void run() {
      if (over.get()) {
        return;
      }
      try {
        CompletionStage<T> begun = task.get();
        stage = begun;
        if (over.get()) {
          cancelStage(); // It was dropped, or its time was up, before it had a stage.
        }
        var unused = begun.whenComplete((value, failure) -> end(value, failure, false));
      } catch (RuntimeException | Error e) {
        end(null, e, false);
      }
    }

    private void end(@Nullable T value, @Nullable Throwable thrown, boolean isLate) {
      if (!over.compareAndSet(false, true)) {
        return;
      }
      context.watch().end(this);
      long now = context.ticker().nanos();
      Throwable failure =
          thrown instanceof CompletionException && thrown.getCause() != null
              ? thrown.getCause()
              : thrown;
      close(now, isLate, failure);
      if (isLate) {
        cancelStage();
      }
      if (failure == null) {
        settings.hedging().record(latency(now));
        result.complete(value);
      } else {
        failed(this, failure, now);
      }
    }

    void drop() {
      if (over.compareAndSet(false, true)) {
        context.watch().end(this);
        cancel();
        cancelStage();
      }
    }

    private void cancelStage() {
      CompletionStage<T> begun = stage;
      if (begun != null) {
        begun.toCompletableFuture().cancel(true);
      }
    }
  }

  private boolean mayHedge() {
    return idempotent && hedges < settings.config().hedges();
  }

  private void attempt() {
    One next = null;
    Throwable end = null;
    lock.lock();
    try {
      if (!result.isDone()) {
        next = new One(context.ticker().nanos());
        if (attempts++ == 0) {
          settings.budget().called();
        }
        // Before others can end it.
        context.watch().begin(next);
        inFlight.add(next);
      }
    } catch (CallRefusedException refused) {
      // What the service has answered says more than that it is not asked again.
      // A rejected hedge leaves the result to the attempt in flight: the call was sent.
      end = attempts == 0 ? refused : lastFailure;
    } finally {
      lock.unlock();
    }
    if (next != null) {
      next.run();
    } else if (end != null && isAlone()) {
      result.completeExceptionally(end);
    }
  }

  /** Makes an attempt beside those that are under way, if the budget has one. */
  private void hedge() {
    lock.lock();
    try {
      if (!mayHedge() || result.isDone() || !settings.budget().tryRetry(context.ticker().nanos())) {
        return;
      }
      hedges++;
      context.retried();
    } finally {
      lock.unlock();
    }
    attempt();
  }

  private void failed(One attempt, Throwable failure, long now) {
    long pause;
    lock.lock();
    try {
      inFlight.remove(attempt);
      lastFailure = failure;
      if (!inFlight.isEmpty() || result.isDone()) {
        return; // Another one may still succeed.
      }
      long seed = ThreadLocalRandom.current().nextLong();
      pause = settings.pauseAfter(context, attempts, failure, idempotent, now, endNanos, seed);
    } finally {
      lock.unlock();
    }
    if (pause == PolicySettings.NONE) {
      result.completeExceptionally(failure);
    } else {
      context
          .timers()
          .after(Duration.ofNanos(pause), () -> context.executor().execute(this::attempt));
    }
  }

  private boolean isAlone() {
    lock.lock();
    try {
      return inFlight.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void cancelAll() {
    List<One> rest;
    lock.lock();
    try {
      rest = List.copyOf(inFlight);
      inFlight.clear();
    } finally {
      lock.unlock();
    }
    rest.forEach(One::drop);
  }
}
