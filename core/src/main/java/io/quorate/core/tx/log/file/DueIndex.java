package io.quorate.core.tx.log.file;

import io.quorate.core.tx.TxId;
import java.time.Instant;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Orders open transactions by the time at which they need a coordinator's attention, earliest
 * first. Transactions that the newest epoch is currently running are not indexed.
 *
 * <p>Thread-safe. A key may be stale when a reader sees it, so readers validate it with {@link
 * Entry#isAt}.
 */
final class DueIndex {

  /** The sort key of a transaction: its due time, then its ID. */
  record Key(Instant at, TxId tx) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byTime = at.compareTo(other.at);
      return byTime != 0 ? byTime : tx.compareTo(other.tx);
    }
  }

  private final ConcurrentSkipListSet<Key> keys = new ConcurrentSkipListSet<>();

  void add(Key key) {
    keys.add(key);
  }

  void remove(Key key) {
    keys.remove(key);
  }

  /** All keys in order, weakly consistent. */
  Iterable<Key> inOrder() {
    return keys;
  }
}
