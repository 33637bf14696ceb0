package io.quorate.raft.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Writes each snapshot of a group on its own daemon thread, which can be abandoned if it blocks at
 * shutdown.
 */
public final class SnapshotExecutor implements Executor {
  private final String name;
  private final Semaphore slots;
  private final AtomicInteger held = new AtomicInteger();
  private volatile @Nullable Thread latest;

  /**
   * Creates an executor without starting a thread.
   *
   * @param slots limits the concurrent snapshot writes across all groups of a server
   */
  public SnapshotExecutor(String name, Semaphore slots) {
    this.name = name;
    this.slots = slots;
  }

  @Override
  public void execute(Runnable task) {
    latest =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .start(() -> {
              slots.acquireUninterruptibly();
              held.incrementAndGet();
              try {
                task.run();
              } finally {
                release();
              }
            });
  }

  private void release() {
    if (held.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
      slots.release();
    }
  }

  /** Waits for the current snapshot write to finish; returns false on timeout. */
  public boolean await(long nanos) {
    Thread thread = latest;
    return thread == null || Threads.join(thread, nanos);
  }

  /** Interrupts the writer and releases its permit, even if the thread does not terminate. */
  public void abandon() {
    Thread thread = latest;
    if (thread != null) {
      thread.interrupt();
    }
    release();
  }
}
