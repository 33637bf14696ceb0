package io.quorate.etcd.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys from {@code from}, inclusive, to {@code to}, exclusive, compared as unsigned bytes.
 *
 * @param to null: no end
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by nobody.
public record KeyRange(byte[] from, byte @Nullable [] to) {
  private static final byte[] FIRST = {0};

  /** All keys. */
  public static final KeyRange ALL = new KeyRange(new byte[0], null);

  /**
   * The range of a request.
   *
   * @param end as in etcd's API: empty for the key alone, a zero byte for all keys from it on
   */
  public static KeyRange of(byte[] key, byte[] end) {
    if (end.length == 0) {
      return only(key);
    }
    return new KeyRange(key, Arrays.equals(end, FIRST) ? null : end);
  }

  /** One key. */
  public static KeyRange only(byte[] key) {
    return new KeyRange(key, Arrays.copyOf(key, key.length + 1));
  }

  /** The keys that begin with a prefix. */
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

  /** Whether it is the range of {@link #only}. */
  public boolean isSingle() {
    return to != null
        && to.length == from.length + 1
        && to[from.length] == 0
        && Arrays.equals(to, 0, from.length, from, 0, from.length);
  }

  /** Whether no key can be in it. */
  public boolean isEmpty() {
    return to != null && Arrays.compareUnsigned(from, to) >= 0;
  }

  /** Whether a key is in it. */
  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(key, from) >= 0 && isBeforeEnd(key);
  }

  boolean isBeforeEnd(byte[] key) {
    return to == null || Arrays.compareUnsigned(key, to) < 0;
  }
}
