package io.quorate.etcd.internal.machine;

import io.quorate.etcd.internal.store.KeySpace;
import io.quorate.etcd.internal.store.Store;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** All watchers of this node. Used on the state machine's thread. */
public final class Watches {
  /** The default of {@link #progressInterval}, as in etcd. */
  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  private final KeySpace keys;
  private final LongSupplier nanos;
  private long progressNanos;
  private final Executor later;
  private final WatcherIndex index = new WatcherIndex();
  private final Set<WatchStream> streams = new LinkedHashSet<>();

  /** The latest revision that has been dispatched to the watchers. */
  private long dispatchedRevision;

  /**
   * Creates an empty set of watchers.
   *
   * @param progressNanos the initial {@link #progressInterval}
   * @param later queues a task on the state machine's thread, so that commands can run in between
   */
  Watches(KeySpace keys, LongSupplier nanos, long progressNanos, Executor later) {
    this.keys = keys;
    this.nanos = nanos;
    this.progressNanos = progressNanos;
    this.later = later;
    dispatchedRevision = keys.latest().revision();
  }

  /** Sets how long a watcher with {@code progress_notify} is idle before it is notified. */
  public void progressInterval(Duration interval) {
    progressNanos = interval.toNanos();
  }

  /** Opens a stream, which the caller must {@link WatchStream#close close}. */
  public WatchStream open(WatchStream.Outlet outlet) {
    WatchStream stream = new WatchStream(this, outlet);
    streams.add(stream);
    return stream;
  }

  void remove(WatchStream stream) {
    streams.remove(stream);
  }

  Store store() {
    return keys.latest();
  }

  WatcherIndex index() {
    return index;
  }

  long nanos() {
    return nanos.getAsLong();
  }

  void later(Runnable task) {
    later.execute(task);
  }

  /** Dispatches newly applied changes to their watchers. */
  void applied() {
    Store store = keys.latest();
    if (store.revision() == dispatchedRevision) {
      return;
    }
    Set<WatchStream> affected = new LinkedHashSet<>();
    store.visitChanges(
        dispatchedRevision + 1,
        change -> {
          index.forEachMatching(
              change,
              watcher -> {
                watcher.stream.markUnsynced(watcher, change.modified());
                affected.add(watcher.stream);
              });
          return true;
        });
    dispatchedRevision = store.revision();
    affected.forEach(WatchStream::send);
  }

  /** Resynchronizes all watchers after a snapshot has replaced the state. */
  void restored() {
    long before = dispatchedRevision;
    dispatchedRevision = keys.latest().revision();
    streams.forEach(stream -> stream.resync(before));
  }

  void tick() {
    long due = nanos() - progressNanos;
    streams.forEach(stream -> stream.reportProgress(due));
  }
}
