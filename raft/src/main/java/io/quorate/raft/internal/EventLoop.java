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
 * <p>While the loop thread is parked, another thread can run a turn, which saves a context switch:
 * either a caller of {@link #lend}, or the {@code standIn} executor, which is woken instead of the
 * loop thread. Only one thread at a time owns the loop and runs tasks. Ownership changes as
 * follows:
 *
 * <pre>
 *              lend, stand-in          the thread's timer
 *   NOBODY, ─────────────────▶ CALLER ────────────────────▶ CALLER_THEN_THREAD
 *   ASKED ◀───────────────────── │                                  │
 *     │       queue is empty     │ more tasks arrived               │
 *     └───────────────────────▶ THREAD ◀────────────────────────────┘
 *       a task without a stand-in, a timer
 * </pre>
 *
 * <p>A transport's reading thread uses this to handle messages while the consensus thread sleeps.
 * It never runs an fsync or the state machine, which could stall heartbeats.
 */
public final class EventLoop implements Executor, AutoCloseable {

  /** The most tasks that one turn runs, so that {@code afterTurn} is not delayed for long. */
  private static final int TURN_TASKS_MAX = 4096;

  /** The current owner of the loop, which alone may run tasks. */
  private enum Owner {
    /** The loop thread is parked, and any thread may take ownership. */
    NOBODY,
    /** The loop thread is parked, and a turn has been submitted to the stand-in executor. */
    ASKED,
    THREAD,
    CALLER,
    /** A caller is running a turn, and the loop thread is waiting to take over. */
    CALLER_THEN_THREAD
  }

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Owner> owner = new AtomicReference<>(Owner.THREAD);
  private final Ticker ticker;
  private final long tickNanos;
  private final @Nullable Runnable onTick;
  private final @Nullable Runnable afterTurn;
  private final Consumer<Throwable> onError;
  private final @Nullable Executor standIn;
  private final Thread thread;

  /** When the next tick is due; accessed only by the current owner. */
  private long nextTick;

  /** The thread that is running a turn in {@link #lend}, if any. */
  private volatile @Nullable Thread borrowedThread;

  private volatile boolean closed;

  /** Whether the thread has ended: from then on the caller of {@link #execute} runs the task. */
  private volatile boolean ended;

  /** Keeps tasks from running concurrently after the thread has ended. */
  private final ReentrantLock drainLock = new ReentrantLock();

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

  /**
   * Starts an event loop without a timer. {@code onError} receives the exceptions that tasks throw.
   */
  public static EventLoop plain(String name, Consumer<Throwable> onError) {
    EventLoop loop =
        new EventLoop(name, Ticker.system(), Long.MAX_VALUE, null, null, onError, null);
    loop.thread.start();
    return loop;
  }

  /**
   * Starts an event loop with a periodic tick.
   *
   * @param tickNanos the interval between runs of {@code onTick}
   * @param afterTurn runs after each turn, including turns that only tick
   * @param standIn an executor that runs turns while the loop thread is parked, or null. Using the
   *     thread that handles the tasks' output, such as the transport's sender, saves one wake-up.
   *     If it is busy, the tasks run at the next tick
   */
  public static EventLoop pulsing(
      String name,
      Ticker ticker,
      long tickNanos,
      Runnable onTick,
      Runnable afterTurn,
      Consumer<Throwable> onError,
      @Nullable Executor standIn) {
    EventLoop loop = new EventLoop(name, ticker, tickNanos, onTick, afterTurn, onError, standIn);
    loop.thread.start();
    return loop;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (owner.get() == Owner.NOBODY) {
      wake();
    }
    if (ended) {
      drainAfterShutdown();
    }
  }

  private void wake() {
    if (standIn != null && owner.compareAndSet(Owner.NOBODY, Owner.ASKED)) {
      try {
        standIn.execute(() -> lend(() -> {}));
        return;
      } catch (RejectedExecutionException closed) {
        // The stand-in has shut down, so fall back to the loop thread.
      }
    }
    if (tryAcquire(Owner.THREAD)) {
      LockSupport.unpark(thread);
    }
  }

  /** Takes ownership of the loop if it has no owner; returns whether that succeeded. */
  private boolean tryAcquire(Owner next) {
    return owner.compareAndSet(Owner.NOBODY, next) || owner.compareAndSet(Owner.ASKED, next);
  }

  /**
   * Submits tasks and, if the loop thread is parked, runs one turn on the calling thread, because
   * waking a thread takes longer than most turns.
   *
   * @param submitting submits the tasks. The caller must hold no lock that a task could wait for
   */
  public void lend(Runnable submitting) {
    if (!tryAcquire(Owner.CALLER)) {
      submitting.run();
      return;
    }
    borrowedThread = Thread.currentThread();
    try {
      submitting.run();
      turn();
    } finally {
      borrowedThread = null;
      releaseFromCaller();
    }
  }

  /**
   * Releases ownership after a caller's turn, leaving any remaining tasks to the loop thread. The
   * queue is checked again after the release, because a task submitted just before it wakes no
   * thread.
   */
  private void releaseFromCaller() {
    if (tasks.isEmpty() && owner.compareAndSet(Owner.CALLER, Owner.NOBODY)) {
      if (tasks.isEmpty() || !owner.compareAndSet(Owner.NOBODY, Owner.THREAD)) {
        return;
      }
    } else {
      owner.set(Owner.THREAD);
    }
    LockSupport.unpark(thread);
  }

  /**
   * Runs the tasks submitted after the loop thread terminated, so that their callers do not wait
   * forever.
   */
  private void drainAfterShutdown() {
    if (drainLock.isHeldByCurrentThread()) {
      return;
    }
    drainLock.lock();
    try {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        guarded(task);
      }
    } finally {
      drainLock.unlock();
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
    drainAfterShutdown();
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

  /** Parks until a task arrives or a tick is due, and then reacquires ownership of the loop. */
  private void sleep() {
    long pause = onTick == null ? Long.MAX_VALUE : Math.max(1, nextTick - ticker.nanos());
    owner.set(Owner.NOBODY);
    if (tasks.isEmpty() && !closed) {
      LockSupport.parkNanos(this, pause);
    }
    while (owner.get() != Owner.THREAD && !tryAcquire(Owner.THREAD)) {
      if (owner.get() == Owner.CALLER_THEN_THREAD
          || owner.compareAndSet(Owner.CALLER, Owner.CALLER_THEN_THREAD)) {
        LockSupport.park(this);
      }
      // Clear the interrupt flag, or park would return immediately and this loop would spin.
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
    closeWithin(Long.MAX_VALUE);
  }

  /**
   * Closes the loop like {@link #close}, with a timeout; returns false if the thread did not
   * terminate in time.
   */
  public boolean closeWithin(long nanos) {
    closed = true;
    LockSupport.unpark(thread);
    return Thread.currentThread() == thread
        || Thread.currentThread() == borrowedThread
        || Threads.join(thread, nanos);
  }

  /** Interrupts the loop thread. */
  public void interrupt() {
    thread.interrupt();
  }
}
