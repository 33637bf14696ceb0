package io.quorate.gateway.internal.json;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * Finds duplicate keys in maps, with eight bytes per key. The keys of all open maps form a stack of
 * hashes and positions. The hash has a random seed, so a sender cannot choose keys that collide.
 */
final class MapKeys {
  private static final long[] NONE = {};

  private final long seed = ThreadLocalRandom.current().nextLong();
  private final IntConsumer memory;
  private long[] keys = NONE;
  private int size;

  MapKeys(IntConsumer memory) {
    this.memory = memory;
  }

  /** Starts a map, and returns the first argument for {@link #close}. */
  int open() {
    return size;
  }

  void add(byte[] text, int start, int end, int position) {
    long hash = seed;
    for (int i = start; i < end; i++) {
      hash = mix(hash + text[i]);
    }
    add(hash, position);
  }

  void add(long number, int position) {
    if (size == keys.length) {
      int more = Math.max(16, size / 2);
      memory.accept(more * Long.BYTES);
      keys = Arrays.copyOf(keys, size + more);
    }
    keys[size++] = mix(mix(number ^ seed)) << 32 | position;
  }

  private static long mix(long value) {
    long product = value * 0x9e3779b97f4a7c15L;
    return product ^ (product >>> 32);
  }

  /**
   * Ends a map.
   *
   * @param key decodes the key at a position; called only for keys with equal hashes
   * @param repeated receives the position of each key that occurs again at a higher position
   */
  void close(int first, IntFunction<Object> key, IntConsumer repeated) {
    Arrays.sort(keys, first, size);
    for (int i = first; i < size; i++) {
      for (int j = i + 1; j < size && keys[j] >> 32 == keys[i] >> 32; j++) {
        if (key.apply((int) keys[i]).equals(key.apply((int) keys[j]))) {
          repeated.accept((int) keys[i]);
          break;
        }
      }
    }
    size = first;
  }
}
