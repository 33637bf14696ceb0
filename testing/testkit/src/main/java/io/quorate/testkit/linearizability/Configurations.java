package io.quorate.testkit.linearizability;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Memoizes the configurations (search states) that have been visited. Not thread-safe.
 *
 * <p>Of two configurations with the same {@link Key}, one dominates the other if it has used a
 * subset of its unknown operations, because it then has at least the same continuations. Only
 * undominated configurations are kept.
 *
 * <p>An <em>unknown operation</em> is one whose outcome the client never learned, so the
 * linearizability search may either use or omit it.
 */
final class Configurations {
  /** The empty bit set. */
  static final long[] NONE = {};

  private final Map<Key, long[][]> visited = new HashMap<>();
  private long size;
  private long comparisons;

  /**
   * The set of linearized operations with a known outcome, and the resulting state of the model.
   */
  static final class Key {
    private final int base;
    private final long[] window;
    private final Object state;
    private final int hash;

    Key(int base, long[] window, Object state) {
      this.base = base;
      this.window = window;
      this.state = state;
      this.hash = (31 * Arrays.hashCode(window) + state.hashCode()) * 31 + base;
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key
          && hash == key.hash
          && base == key.base
          && Arrays.equals(window, key.window)
          && state.equals(key.state);
    }
  }

  /** Returns the number of stored configurations. */
  long size() {
    return size;
  }

  /** How many sets of unknown operations were compared. */
  long comparisons() {
    return comparisons;
  }

  /**
   * Adds a configuration, and removes those that it dominates.
   *
   * @param used the bit set of unknown operations that it has used; must not be modified afterwards
   * @return false if an equal or dominating configuration was already visited
   */
  boolean add(Key key, long[] used) {
    long[][] before = visited.get(key);
    if (before == null) {
      visited.put(key, new long[][] {used});
      size++;
      return true;
    }
    int left = 0;
    long[][] kept = new long[before.length + 1][];
    for (long[] each : before) {
      comparisons++;
      if (isSubset(each, used)) {
        return false;
      }
      if (!isSubset(used, each)) {
        kept[left++] = each;
      }
    }
    kept[left++] = used;
    visited.put(key, Arrays.copyOf(kept, left));
    size += left - before.length;
    return true;
  }

  private static boolean isSubset(long[] some, long[] all) {
    for (int i = 0; i < some.length; i++) {
      if ((some[i] & ~all[i]) != 0) {
        return false;
      }
    }
    return true;
  }
}
