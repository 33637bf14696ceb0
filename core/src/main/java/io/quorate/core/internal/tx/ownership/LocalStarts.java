package io.quorate.core.internal.tx.ownership;

import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.LogRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The transactions that this replica's callers have started within their local transactions, so
 * that it can claim them by ID instead of polling. Thread-safe.
 *
 * <p>JDBC does not report a commit. But if a thread starts one transaction and then nudges the
 * coordinator, it has most likely committed that one. This is only a hint: a claim verifies it, and
 * polls find whatever it misses.
 */
final class LocalStarts {
  private static final int THREADS_MAX = 1_024;

  /** Limits the memory to 10 MiB. Larger starts are left to a poll. */
  private static final int BODY_BYTES_MAX = 8 << 10;

  /** The start of each thread since its last nudge; empty if it needs a poll. */
  private final Map<Long, Optional<LogRecord>> byThread = new ConcurrentHashMap<>();

  private final BlockingQueue<LogRecord> committed = new ArrayBlockingQueue<>(Claims.BATCH_MAX);

  void onEnlisted(LogRecord begin) {
    if (byThread.size() >= THREADS_MAX) {
      byThread.clear(); // Threads need not nudge.
    }
    byThread.merge(
        Thread.currentThread().threadId(),
        begin.body().length > BODY_BYTES_MAX ? Optional.empty() : Optional.of(begin),
        (first, second) -> Optional.empty());
  }

  /** Queues the calling thread's start, or returns false if its nudge needs a poll. */
  boolean onNudge() {
    Optional<LogRecord> start = byThread.remove(Thread.currentThread().threadId());
    return start != null && start.isPresent() && committed.offer(start.get());
  }

  /** Removes and returns the queued starts, each ID once. */
  Collection<LogRecord> take() {
    List<LogRecord> all = new ArrayList<>();
    committed.drainTo(all);
    Map<TxId, LogRecord> byId = new LinkedHashMap<>();
    all.forEach(start -> byId.put(start.tx(), start));
    return byId.values();
  }
}
