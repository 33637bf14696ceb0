package io.quorate.etcd.internal.machine;

import io.quorate.etcd.internal.store.Key;
import io.quorate.etcd.internal.store.KeyRange;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A union of ranges. */
final class KeyRanges {
  /** Disjoint ranges, as a map from start key to exclusive end. An empty end means unbounded. */
  private final TreeMap<Key, Optional<Key>> ends = new TreeMap<>();

  void add(KeyRange range) {
    if (!range.isEmpty()) {
      add(new Key(range.from()), Optional.ofNullable(range.to()).map(Key::new));
    }
  }

  void addAll(KeyRanges others) {
    others.ends.forEach(this::add);
  }

  private void add(Key from, Optional<Key> to) {
    Key first = from;
    Optional<Key> last = to;
    Map.Entry<Key, Optional<Key>> before = ends.floorEntry(from);
    if (before != null && isBefore(from, before.getValue())) {
      first = before.getKey();
      last = later(last, before.getValue());
    }
    Map.Entry<Key, Optional<Key>> next = ends.ceilingEntry(first);
    while (next != null && isBefore(next.getKey(), last)) {
      last = later(last, next.getValue());
      ends.remove(next.getKey());
      next = ends.ceilingEntry(first);
    }
    ends.put(first, last);
  }

  private static boolean isBefore(Key key, Optional<Key> end) {
    return end.isEmpty() || key.compareTo(end.get()) < 0;
  }

  private static Optional<Key> later(Optional<Key> one, Optional<Key> other) {
    return one.isEmpty() || (other.isPresent() && isBefore(other.get(), one)) ? one : other;
  }

  boolean contains(byte[] key) {
    Key wanted = new Key(key);
    Map.Entry<Key, Optional<Key>> before = ends.floorEntry(wanted);
    return before != null && isBefore(wanted, before.getValue());
  }
}
