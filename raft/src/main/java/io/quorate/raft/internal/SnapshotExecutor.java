package io.quorate.raft.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Writes the snapshots of one group, each on a thread that can be left behind. */
public final class SnapshotExecutor implements Executor {
  private final String name;
  private final Semaphore slots;
  private final AtomicInteger held = new AtomicInteger();
  private volatile @Nullable Thread latest;

  /**
   * Starts no thread yet.
   *
   * @param slots shared by the groups of a server; one is held while a snapshot is written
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
            .start(
                () -> {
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

  /** Returns whether no snapshot is being written any more after at most so long. */
  public boolean await(long nanos) {
    Thread thread = latest;
    return thread == null || Threads.join(thread, nanos);
  }

  /** Interrupts the writer, and gives its slot to other groups whether it ends or not. */
  public void abandon() {
    Thread thread = latest;
    if (thread != null) {
      thread.interrupt();
    }
    release();
  }
}
