package io.quorate.etcd.internal.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code from}, inclusive, to {@code to}, exclusive, compared as unsigned bytes.
 *
 * @param to the end, or null if the range is unbounded
 */
@SuppressWarnings("ArrayRecordComponent") // Ranges are never compared with equals.
public record KeyRange(byte[] from, byte @Nullable [] to) {
  private static final byte[] FIRST = {0};

  /** All keys. */
  public static final KeyRange ALL = new KeyRange(new byte[0], null);

  /**
   * Returns the range for the {@code key} and {@code range_end} of a request.
   *
   * @param end the exclusive end; as in etcd's API, empty selects only the key, and a single zero
   *     byte means unbounded
   */
  public static KeyRange of(byte[] key, byte[] end) {
    if (end.length == 0) {
      return only(key);
    }
    return new KeyRange(key, Arrays.equals(end, FIRST) ? null : end);
  }

  /** Returns the range that contains exactly one key. */
  public static KeyRange only(byte[] key) {
    return new KeyRange(key, Arrays.copyOf(key, key.length + 1));
  }

  /** Returns the range of all keys with a prefix. */
  public static KeyRange prefix(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xFF) {
        byte[] end = Arrays.copyOf(prefix, i + 1);
        end[i]++;
        return new KeyRange(prefix, end);
      }
    }
    return new KeyRange(prefix, null);
  }

  /** Returns whether the range covers exactly one key. */
  public boolean isSingle() {
    return to != null
        && to.length == from.length + 1
        && to[from.length] == 0
        && Arrays.equals(to, 0, from.length, from, 0, from.length);
  }

  /** Returns whether the range cannot contain any key. */
  public boolean isEmpty() {
    return to != null && Arrays.compareUnsigned(from, to) >= 0;
  }

  /** Returns whether the range contains a key. */
  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, from) >= 0 && isBeforeEnd(key);
  }

  boolean isBeforeEnd(byte[] key) {
    return to == null || Arrays.compareUnsigned(key, to) < 0;
  }
}
