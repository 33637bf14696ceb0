package io.quorate.raft.internal;

import static java.util.Objects.requireNonNull;

import io.quorate.core.time.Ticker;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop: one thread that runs tasks in order, in turns. A turn runs the queued tasks and
 * then, once, the {@code afterTurn} action. A task that is submitted by a task runs after it, never
 * inside it.
 *
 * <p>{@link #execute} may be called by any thread and never blocks. The queue is not bounded: the
 * callers must limit what they submit.
 *
 * <p>While its thread sleeps, another one can run a turn instead: a caller that offers itself
 * ({@link #lend}), or the {@code stand-in}, which is woken in place of the thread. One thread at a
 * time runs tasks:
 *
 * <pre>
 *              lend, stand-in          the thread's timer
 *   NOBODY, ─────────────────▶ CALLER ────────────────────▶ CALLER_THEN_THREAD
 *   ASKED ◀───────────────────── │                                  │
 *     │       nothing is left    │ more tasks have come             │
 *     └───────────────────────▶ THREAD ◀────────────────────────────┘
 *       a task without a stand-in, a timer
 * </pre>
 */
public final class EventLoop implements Executor, AutoCloseable {

  /** The most tasks that one turn runs, so that {@code afterTurn} is not delayed for long. */
  private static final int TURN_TASKS_MAX = 4096;

  /** Who runs the tasks. */
  private enum Runs {
    /** The thread sleeps. */
    NOBODY,
    /** The thread sleeps, and the stand-in has been woken. */
    ASKED,
    THREAD,
    CALLER,
    /** The thread wants to run them next. */
    CALLER_THEN_THREAD
  }

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Runs> runs = new AtomicReference<>(Runs.THREAD);
  private final Ticker ticker;
  private final long tickNanos;
  private final @Nullable Runnable onTick;
  private final @Nullable Runnable afterTurn;
  private final Consumer<Throwable> onError;
  private final @Nullable Executor standIn;
  private final Thread thread;

  /** When the next tick is due; used by the one who runs the tasks. */
  private long nextTick;

  /** The thread that runs a turn in place of this loop's own. */
  private volatile @Nullable Thread helper;

  private volatile boolean closed;

  /** Whether the thread has ended: from then on the caller of {@link #execute} runs the task. */
  private volatile boolean ended;

  /** Keeps tasks from running concurrently after the thread has ended. */
  private final ReentrantLock afterEnd = new ReentrantLock();

  private EventLoop(
      String name,
      Ticker ticker,
      long tickNanos,
      @Nullable Runnable onTick,
      @Nullable Runnable afterTurn,
      Consumer<Throwable> onError,
      @Nullable Executor standIn) {
    this.standIn = standIn;
    this.ticker = requireNonNull(ticker, "ticker");
    this.tickNanos = tickNanos;
    this.onTick = onTick;
    this.afterTurn = afterTurn;
    this.onError = requireNonNull(onError, "onError");
    thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
  }

  /** An event loop that only runs tasks; {@code onError} receives what they throw. */
  public static EventLoop plain(String name, Consumer<Throwable> onError) {
    EventLoop lane =
        new EventLoop(name, Ticker.system(), Long.MAX_VALUE, null, null, onError, null);
    lane.thread.start();
    return lane;
  }

  /**
   * An event loop with a timer.
   *
   * @param tickNanos how often {@code onTick} runs, at least
   * @param afterTurn runs after each turn, ticks included
   * @param standIn a thread that is woken instead of this loop's own, because what the tasks cause
   *     is done there: that saves waking a second one. If it is busy, the tasks run at the next
   *     tick. Null if there is none
   */
  public static EventLoop pulsing(
      String name,
      Ticker ticker,
      long tickNanos,
      Runnable onTick,
      Runnable afterTurn,
      Consumer<Throwable> onError,
      @Nullable Executor standIn) {
    EventLoop lane = new EventLoop(name, ticker, tickNanos, onTick, afterTurn, onError, standIn);
    lane.thread.start();
    return lane;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (runs.get() == Runs.NOBODY) {
      wake();
    }
    if (ended) {
      runRest();
    }
  }

  private void wake() {
    if (standIn != null && runs.compareAndSet(Runs.NOBODY, Runs.ASKED)) {
      try {
        standIn.execute(() -> lend(() -> {}));
        return;
      } catch (RejectedExecutionException closed) {
        // Its owner was closed before this loop.
      }
    }
    if (take(Runs.THREAD)) {
      LockSupport.unpark(thread);
    }
  }

  /** Becomes the one who runs the tasks, if nobody does. */
  private boolean take(Runs next) {
    return runs.compareAndSet(Runs.NOBODY, next) || runs.compareAndSet(Runs.ASKED, next);
  }

  /**
   * Submits tasks, and runs them on the caller's thread if this loop's own sleeps: waking it takes
   * longer than most turns. Otherwise they are only submitted.
   *
   * @param submitting submits the tasks. The caller must hold no lock that a task could wait for
   */
  public void lend(Runnable submitting) {
    if (!take(Runs.CALLER)) {
      submitting.run();
      return;
    }
    helper = Thread.currentThread();
    try {
      submitting.run();
      turn();
    } finally {
      helper = null;
      endOfHelp();
    }
  }

  /** One turn was enough, or else the thread goes on: the caller has other things to do. */
  private void endOfHelp() {
    if (tasks.isEmpty() && runs.compareAndSet(Runs.CALLER, Runs.NOBODY)) {
      if (tasks.isEmpty() || !runs.compareAndSet(Runs.NOBODY, Runs.THREAD)) {
        return;
      }
    } else {
      runs.set(Runs.THREAD);
    }
    LockSupport.unpark(thread);
  }

  /**
   * Runs the tasks that came after the thread had ended, so that their callers do not wait for
   * ever.
   */
  private void runRest() {
    if (afterEnd.isHeldByCurrentThread()) {
      return;
    }
    afterEnd.lock();
    try {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        guarded(task);
      }
    } finally {
      afterEnd.unlock();
    }
  }

  private void run() {
    nextTick = ticker.nanos() + tickNanos;
    while (!closed || !tasks.isEmpty()) {
      turn();
      if (tasks.isEmpty()) {
        sleep();
      }
    }
    ended = true;
    runRest();
  }

  private void turn() {
    for (int i = 0; i < TURN_TASKS_MAX; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        break;
      }
      guarded(task);
    }
    if (onTick != null && ticker.nanos() - nextTick >= 0) {
      guarded(onTick);
      nextTick = ticker.nanos() + tickNanos;
    }
    if (afterTurn != null) {
      guarded(afterTurn);
    }
  }

  /** Sleeps until there is a task or a tick, and nobody else runs a turn. */
  private void sleep() {
    long pause = onTick == null ? Long.MAX_VALUE : Math.max(1, nextTick - ticker.nanos());
    runs.set(Runs.NOBODY);
    if (tasks.isEmpty() && !closed) {
      LockSupport.parkNanos(this, pause);
    }
    while (runs.get() != Runs.THREAD && !take(Runs.THREAD)) {
      if (runs.get() == Runs.CALLER_THEN_THREAD
          || runs.compareAndSet(Runs.CALLER, Runs.CALLER_THEN_THREAD)) {
        LockSupport.park(this);
      }
      // An interrupt would make the next park return at once, and spin.
      Thread.interrupted();
    }
    Thread.interrupted();
  }

  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      onError.accept(e);
    }
  }

  /**
   * Runs the tasks that were submitted before this call, then ends the thread. Waits for that,
   * unless called by a task. Tasks that are submitted later run on the caller's thread, one at a
   * time.
   */
  @Override
  public void close() {
    boolean unused = closeWithin(Long.MAX_VALUE);
  }

  /** As {@link #close}; returns false if the thread has not ended in time. */
  public boolean closeWithin(long nanos) {
    closed = true;
    LockSupport.unpark(thread);
    return Thread.currentThread() == thread
        || Thread.currentThread() == helper
        || Threads.join(thread, nanos);
  }

  /** Interrupts the task that its own thread runs. */
  public void interrupt() {
    thread.interrupt();
  }
}
