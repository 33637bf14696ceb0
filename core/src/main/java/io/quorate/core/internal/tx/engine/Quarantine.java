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
 * Tracks transactions that are skipped because they could not be loaded, and retries each with
 * exponential backoff. An entry outlives a successful load, so that the backoff keeps growing for a
 * transaction that loads and then fails again. Thread-safe.
 */
public final class Quarantine {

  /** The backoff between attempts to load one transaction. */
  public static final Retry RETRY = Retry.exponential(Duration.ofSeconds(1), Duration.ofMinutes(5));

  /** Schedules a task; see {@link RuntimePort#after}. */
  interface Scheduler {
    void after(Duration delay, Runnable task);
  }

  private static final class Entry {
    private String why = "";
    private int failures;

    /** False after a successful load, when the entry only preserves the failure count. */
    private boolean isSkipped;

    /** Whether the load failed because the log was unavailable. */
    private boolean isLogOutage;

    /** Ensures that at most one retry is scheduled, however many loads fail in the meantime. */
    private boolean isRetryScheduled;
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final TreeMap<TxId, Entry> entries = new TreeMap<>();
  private final Scheduler scheduler;
  private final Consumer<TxId> retry;

  /** The size of {@link #entries}. It is usually zero, which lets callers skip the lock. */
  private volatile int size;

  Quarantine(Scheduler scheduler, Consumer<TxId> retry) {
    this.scheduler = scheduler;
    this.retry = retry;
  }

  /** Quarantines a transaction, and returns whether the reason is new and should be logged. */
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
      if (!entry.isRetryScheduled) {
        entry.isRetryScheduled = true;
        scheduleRetry(RETRY.pauseAfter(entry.failures, tx.hashCode()), tx);
      }
      return isNewReason;
    } finally {
      lock.unlock();
    }
  }

  private void scheduleRetry(Duration delay, TxId tx) {
    boolean isScheduled = false;
    try {
      scheduler.after(delay, () -> onRetryDue(tx));
      isScheduled = true;
    } finally {
      if (!isScheduled) {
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
      entry.isRetryScheduled = false;
      if (!entry.isSkipped) {
        return;
      }
    } finally {
      lock.unlock();
    }
    retry.accept(tx);
  }

  /** Immediately retries the transactions that were skipped because of a log outage. */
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

  /** Records a successful load, and returns whether the transaction has an entry. */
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

  /**
   * Removes the entry of a transaction that has ended, was purged or has moved to another replica.
   */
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

  /**
   * Returns why a transaction is skipped, or {@code null} if it is not or the cause is a log
   * outage.
   */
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

  /** Returns up to {@code limit} skipped transactions in ID order, starting after {@code after}. */
  public List<SetAsideTransaction> list(@Nullable TxId after, int limit) {
    List<SetAsideTransaction> found = new ArrayList<>();
    lock.lock();
    try {
      var remaining = after == null ? entries : entries.tailMap(after, false);
      for (var next : remaining.entrySet()) {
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
