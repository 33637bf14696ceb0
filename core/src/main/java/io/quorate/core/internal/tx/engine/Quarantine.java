package io.quorate.core.internal.tx.engine;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.RuntimePort;
import io.quorate.core.tx.runtime.SetAsideTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that are skipped because they could not be loaded, each with the reason, and
 * each retried at growing intervals. An entry is kept until its transaction has ended, also after
 * it was loaded: if it fails again at once, the intervals continue to grow.
 */
public final class Quarantine {

  /** How far apart the attempts at one transaction are. */
  public static final Retry RETRY = Retry.exponential(Duration.ofSeconds(1), Duration.ofMinutes(5));

  /** Schedules a task; see {@link RuntimePort#after}. */
  interface Scheduler {
    void after(Duration pause, Runnable task);
  }

  private static final class Entry {
    private String why = "";
    private int failures;

    /** Whether it is skipped now; otherwise it was, and has not ended since. */
    private boolean isSkipped;

    /** Whether the cause was a log that did not answer, and not the transaction itself. */
    private boolean isLogOutage;

    /** Whether a retry is scheduled: at most one, however many requests come meanwhile. */
    private boolean armed;
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final TreeMap<TxId, Entry> entries = new TreeMap<>();
  private final Scheduler scheduler;
  private final Consumer<TxId> retry;

  /** How many {@link #entries} there are: nearly always none, and then no caller needs the lock. */
  private volatile int size;

  Quarantine(Scheduler scheduler, Consumer<TxId> retry) {
    this.scheduler = scheduler;
    this.retry = retry;
  }

  /**
   * Skips a transaction; returns whether that is to be logged: the first time, or another reason.
   */
  public boolean put(TxId tx, String why, boolean isLogOutage) {
    lock.lock();
    try {
      Entry entry = entries.computeIfAbsent(tx, first -> new Entry());
      size = entries.size();
      boolean isNewReason = !why.equals(entry.why);
      entry.why = why;
      entry.failures++;
      entry.isSkipped = true;
      entry.isLogOutage = isLogOutage;
      if (!entry.armed) {
        entry.armed = true;
        scheduleRetry(RETRY.pauseAfter(entry.failures, tx.hashCode()), tx);
      }
      return isNewReason;
    } finally {
      lock.unlock();
    }
  }

  private void scheduleRetry(Duration pause, TxId tx) {
    boolean set = false;
    try {
      scheduler.after(pause, () -> onRetryDue(tx));
      set = true;
    } finally {
      if (!set) {
        onRetryDue(tx);
      }
    }
  }

  private void onRetryDue(TxId tx) {
    lock.lock();
    try {
      Entry entry = entries.get(tx);
      if (entry == null) {
        return;
      }
      entry.armed = false;
      if (!entry.isSkipped) {
        return;
      }
    } finally {
      lock.unlock();
    }
    retry.accept(tx);
  }

  /** The log answers again: retries those that only waited for that. */
  public void onLogAvailable() {
    List<TxId> waited = new ArrayList<>();
    lock.lock();
    try {
      entries.forEach(
          (tx, entry) -> {
            if (entry.isSkipped && entry.isLogOutage) {
              waited.add(tx);
            }
          });
    } finally {
      lock.unlock();
    }
    waited.forEach(retry);
  }

  /** It was loaded; returns whether it had been skipped. */
  boolean markResumed(TxId tx) {
    if (size == 0) {
      return false;
    }
    lock.lock();
    try {
      Entry entry = entries.get(tx);
      if (entry == null) {
        return false;
      }
      entry.isSkipped = false;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** It has ended, or the log does not know it any more. */
  public void forget(TxId tx) {
    if (size == 0) {
      return;
    }
    lock.lock();
    try {
      entries.remove(tx);
      size = entries.size();
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether a transaction is being skipped. */
  public boolean contains(TxId tx) {
    if (size == 0) {
      return false;
    }
    lock.lock();
    try {
      Entry entry = entries.get(tx);
      return entry != null && entry.isSkipped;
    } finally {
      lock.unlock();
    }
  }

  /** Why a transaction cannot be loaded; {@code null} where no reason is known. */
  public @Nullable String why(TxId tx) {
    if (size == 0) {
      return null;
    }
    lock.lock();
    try {
      Entry entry = entries.get(tx);
      return entry == null || !entry.isSkipped || entry.isLogOutage ? null : entry.why;
    } finally {
      lock.unlock();
    }
  }

  /** An upper bound of the number of skipped transactions. */
  public int sizeMax() {
    return size;
  }

  /** In the order of their ids, at most {@code limit}, behind {@code after}. */
  public List<SetAsideTransaction> list(@Nullable TxId after, int limit) {
    List<SetAsideTransaction> found = new ArrayList<>();
    lock.lock();
    try {
      var behind = after == null ? entries : entries.tailMap(after, false);
      for (var next : behind.entrySet()) {
        if (found.size() == limit) {
          break;
        }
        Entry entry = next.getValue();
        if (entry.isSkipped) {
          found.add(new SetAsideTransaction(next.getKey(), entry.why, entry.failures));
        }
      }
    } finally {
      lock.unlock();
    }
    return found;
  }
}
