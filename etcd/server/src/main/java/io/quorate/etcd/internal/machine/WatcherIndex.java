package io.quorate.etcd.internal.machine;

import io.quorate.etcd.internal.store.Key;
import io.quorate.etcd.internal.store.KeyRange;
import io.quorate.etcd.internal.store.Version;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An index from a key to its watchers. Single-key watchers take one hash lookup, and prefix
 * watchers take one for each distinct prefix length. Only watchers of other ranges are scanned
 * linearly.
 */
final class WatcherIndex {
  private final Map<Key, Set<Watcher>> keys = new HashMap<>();

  /** The prefix watchers, by prefix length and then by prefix. */
  private final NavigableMap<Integer, Map<Key, Set<Watcher>>> prefixes = new TreeMap<>();

  private final Set<Watcher> others = new LinkedHashSet<>();

  void add(Watcher watcher) {
    KeyRange range = watcher.range;
    if (range.isSingle()) {
      add(keys, watcher);
    } else if (isPrefix(range)) {
      add(prefixes.computeIfAbsent(range.from().length, length -> new HashMap<>()), watcher);
    } else {
      others.add(watcher);
    }
  }

  private static void add(Map<Key, Set<Watcher>> map, Watcher watcher) {
    map.computeIfAbsent(new Key(watcher.range.from()), key -> new LinkedHashSet<>()).add(watcher);
  }

  private static boolean isPrefix(KeyRange range) {
    return Arrays.equals(KeyRange.prefix(range.from()).to(), range.to());
  }

  void remove(Watcher watcher) {
    others.remove(watcher);
    remove(keys, watcher);
    int length = watcher.range.from().length;
    Map<Key, Set<Watcher>> ofLength = prefixes.get(length);
    if (ofLength != null) {
      remove(ofLength, watcher);
      if (ofLength.isEmpty()) {
        prefixes.remove(length);
      }
    }
  }

  private static void remove(Map<Key, Set<Watcher>> map, Watcher watcher) {
    Key from = new Key(watcher.range.from());
    Set<Watcher> all = map.get(from);
    if (all != null && all.remove(watcher) && all.isEmpty()) {
      map.remove(from);
    }
  }

  /** Visits the watchers that match a change. */
  void forEachMatching(Version change, Consumer<Watcher> visitor) {
    visitMatching(keys.get(new Key(change.key())), change, visitor);
    prefixes
        .headMap(change.key().length, true)
        .forEach((length, ofLength) ->
            visitMatching(
                ofLength.get(new Key(Arrays.copyOf(change.key(), length))), change, visitor));
    visitMatching(others, change, visitor);
  }

  private static void visitMatching(
      @Nullable Set<Watcher> found, Version change, Consumer<Watcher> visitor) {
    if (found != null) {
      found.stream().filter(watcher -> watcher.matches(change)).forEach(visitor);
    }
  }
}
