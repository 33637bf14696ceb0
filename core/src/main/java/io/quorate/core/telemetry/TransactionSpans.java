package io.quorate.core.telemetry;

import io.quorate.core.tx.TxId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@link TransactionSpan} of each transaction that has not ended, up to a bound: beyond
 * it, the one that began longest ago is no longer followed. The spans of parked transactions have
 * ended, and are kept for the link from the next one.
 */
final class TransactionSpans {
  private final ReentrantLock lock = new ReentrantLock();
  private final Map<TxId, TransactionSpan> byTx = new LinkedHashMap<>();
  private final int max;

  TransactionSpans(int max) {
    this.max = max;
  }

  @Nullable TransactionSpan get(TxId tx) {
    lock.lock();
    try {
      return byTx.get(tx);
    } finally {
      lock.unlock();
    }
  }

  void put(TxId tx, TransactionSpan stretch) {
    List<TransactionSpan> left = new ArrayList<>(1);
    lock.lock();
    try {
      // Removed first, so that the order is by when the stretch began.
      TransactionSpan before = byTx.remove(tx);
      if (before != null) {
        left.add(before);
      }
      byTx.put(tx, stretch);
      if (byTx.size() > max) {
        var eldest = byTx.entrySet().iterator();
        left.add(eldest.next().getValue());
        eldest.remove();
      }
    } finally {
      lock.unlock();
    }
    // Outside of the lock: the end of a span may run an exporter.
    left.forEach(TransactionSpans::leave);
  }

  @Nullable TransactionSpan remove(TxId tx) {
    lock.lock();
    try {
      return byTx.remove(tx);
    } finally {
      lock.unlock();
    }
  }

  /** Leaves all of them. */
  void clear() {
    List<TransactionSpan> left;
    lock.lock();
    try {
      left = List.copyOf(byTx.values());
      byTx.clear();
    } finally {
      lock.unlock();
    }
    left.forEach(TransactionSpans::leave);
  }

  private static void leave(TransactionSpan stretch) {
    stretch.end("left");
  }
}
