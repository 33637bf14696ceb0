package io.quorate.etcd.internal.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Wraps a key's bytes with value equality and ordering. The array must not be modified. */
public record Key(byte[] bytes) implements Comparable<Key> {
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public int compareTo(Key that) {
    return Arrays.compareUnsigned(bytes, that.bytes);
  }
}
