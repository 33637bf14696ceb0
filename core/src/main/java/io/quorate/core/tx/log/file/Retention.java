package io.quorate.core.tx.log.file;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps finished transactions until their retention time or the size limit evicts the oldest. */
final class Retention {
  private final Duration time;
  private final long bytesMax;
  private final Consumer<Entry> forget;
  private final RetentionWarning warning;
  private final ConcurrentLinkedQueue<Entry> ended = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicInteger size = new AtomicInteger();
  private final ReentrantLock trimming = new ReentrantLock();

  /**
   * Creates an empty retention queue.
   *
   * @param forget removes an entry from the table; called without any entry's lock held
   */
  Retention(FileLogConfig config, Consumer<Entry> forget, RetentionWarning warning) {
    this.time = config.retention();
    this.bytesMax = config.retainedBytesMax();
    this.forget = forget;
    this.warning = warning;
  }

  /**
   * Adds the entries that were read from disk, in any order. They include those that were evicted
   * before the restart, whose age says nothing about the retention, so evicting them logs nothing.
   */
  void restore(List<Entry> entries, Instant now) {
    entries.stream().sorted(Comparator.comparing(Entry::changedAt)).forEach(this::add);
    while (shouldEvict(ended.peek(), now)) {
      evictOldest();
    }
  }

  /** Adds a transaction that has just finished. The caller holds the entry's lock. */
  void add(Entry entry) {
    bytes.addAndGet(entry.bytes());
    size.incrementAndGet();
    ended.add(entry);
  }

  /**
   * Evicts entries that have expired or exceed the size limit, unless another thread is doing so.
   */
  void trim(Instant now) {
    if (!shouldEvict(ended.peek(), now) || !trimming.tryLock()) {
      return;
    }
    try {
      for (Entry next = ended.peek(); shouldEvict(next, now); next = ended.peek()) {
        evictOldest();
        warning.forgottenAfter(Duration.between(next.changedAt(), now));
      }
    } finally {
      trimming.unlock();
    }
  }

  private void evictOldest() {
    Entry oldest = ended.remove();
    bytes.addAndGet(-oldest.bytes());
    size.decrementAndGet();
    forget.accept(oldest);
  }

  private boolean shouldEvict(@Nullable Entry entry, Instant now) {
    return entry != null
        && (bytes.get() > bytesMax
            || Duration.between(entry.changedAt(), now).compareTo(time) >= 0);
  }

  long bytes() {
    return bytes.get();
  }

  int size() {
    return size.get();
  }
}
