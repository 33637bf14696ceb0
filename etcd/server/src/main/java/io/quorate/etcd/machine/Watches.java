package io.quorate.etcd.machine;

import io.quorate.core.internal.Internal;
import io.quorate.etcd.store.KeySpace;
import io.quorate.etcd.store.Store;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * All watchers of this node. Used on the state machine's thread.
 *
 * @hidden
 */
@Internal
public final class Watches {
  /** The default of {@link #progressInterval}, as in etcd. */
  public static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);

  private final KeySpace keys;
  private final LongSupplier nanos;
  private long progressNanos;
  private final Executor later;
  private final WatcherIndex index = new WatcherIndex();
  private final Set<WatchStream> streams = new LinkedHashSet<>();

  /** The last revision that was compared with the watchers. */
  private long seen;

  /**
   * No watchers.
   *
   * @param progressNanos after how long without events a watcher that wants it is told the revision
   * @param later runs tasks on the state machine's thread, with commands in between
   */
  Watches(KeySpace keys, LongSupplier nanos, long progressNanos, Executor later) {
    this.keys = keys;
    this.nanos = nanos;
    this.progressNanos = progressNanos;
    this.later = later;
    seen = keys.latest().revision();
  }

  /** Sets how long a watcher with {@code progress_notify} is idle before it is notified. */
  public void progressInterval(Duration interval) {
    progressNanos = interval.toNanos();
  }

  /** Begins a stream; {@link WatchStream#close} ends it. */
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

  /** Tells the watchers of what was applied. */
  void applied() {
    Store store = keys.latest();
    if (store.revision() == seen) {
      return;
    }
    Set<WatchStream> behind = new LinkedHashSet<>();
    store.visitChanges(
        seen + 1,
        change -> {
          index.watching(
              change,
              watcher -> {
                watcher.stream.hasEvent(watcher, change.modified());
                behind.add(watcher.stream);
              });
          return true;
        });
    seen = store.revision();
    behind.forEach(WatchStream::send);
  }

  /** The state was replaced by a snapshot: all watchers look for what they have missed. */
  void restored() {
    long before = seen;
    seen = keys.latest().revision();
    streams.forEach(stream -> stream.lookAgain(before));
  }

  void tick() {
    long due = nanos() - progressNanos;
    streams.forEach(stream -> stream.reportProgress(due));
  }
}
