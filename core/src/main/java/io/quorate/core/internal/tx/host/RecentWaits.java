package io.quorate.core.internal.tx.host;

import io.quorate.core.time.Ticker;
import io.quorate.core.tx.TxId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Schedules the extra looks at sagas that have just left memory to await a reply or a signal,
 * because another replica may finish them within milliseconds. The gap between two looks is a tenth
 * of the time that has passed. They end when it reaches the poll interval, so a long wait costs
 * only the ordinary polls.
 *
 * <p>Any thread may add a saga. The other methods are for the watcher's loop.
 */
final class RecentWaits {
  private static final int SAGAS_MAX = 1_000;
  private static final long GAP_NANOS_MIN = Duration.ofMillis(5).toNanos();

  private record Wait(long sinceNanos, long dueNanos) {}

  private final Map<TxId, Wait> waits = new ConcurrentHashMap<>();
  private final Ticker ticker;
  private final long gapNanosMax;

  /** The earliest time of the next query, which all sagas share. */
  private long queryAtNanos;

  RecentWaits(Ticker ticker, Duration pollInterval) {
    this.ticker = ticker;
    gapNanosMax = pollInterval.toNanos();
    queryAtNanos = ticker.nanos();
  }

  /** Returns false if too many sagas are watched already. */
  boolean add(TxId tx) {
    if (waits.size() >= SAGAS_MAX) {
      return false;
    }
    long now = ticker.nanos();
    waits.put(tx, new Wait(now, now + GAP_NANOS_MIN));
    return true;
  }

  /** Returns the sagas whose turn has come or is near, and plans their next one. */
  List<TxId> takeDue(Predicate<TxId> hasCallers) {
    long now = ticker.nanos();
    List<TxId> due = new ArrayList<>();
    if (now - queryAtNanos < 0) {
      return due;
    }
    waits.forEach((tx, wait) -> {
      if (wait.dueNanos() - now < GAP_NANOS_MIN / 2) {
        long gap = Math.max(GAP_NANOS_MIN, (now - wait.sinceNanos()) / 10);
        if (gap >= gapNanosMax || !hasCallers.test(tx)) {
          waits.remove(tx, wait);
        } else if (waits.replace(tx, wait, new Wait(wait.sinceNanos(), now + gap))) {
          due.add(tx);
        }
      }
    });
    queryAtNanos = due.isEmpty() ? queryAtNanos : now + GAP_NANOS_MIN;
    return due;
  }

  /** Returns the time until the next turn, but at most until {@code latestNanos}. */
  Duration untilNext(long latestNanos) {
    long now = ticker.nanos();
    long delay = latestNanos - now;
    for (Wait wait : waits.values()) {
      delay = Math.min(delay, Math.max(wait.dueNanos() - now, queryAtNanos - now));
    }
    return Duration.ofNanos(Math.max(0, delay));
  }

  void clear() {
    waits.clear();
  }
}
