package io.quorate.etcd.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The bytes of a key, for sets and maps. They must not be changed. */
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
