package io.quorate.testkit.seed;

import io.quorate.core.internal.Require;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Pseudo-random numbers that depend on the seed alone, on every JDK.
 *
 * <p>SplitMix64 (Steele, Lea, Flood: <i>Fast splittable pseudorandom number generators</i>, OOPSLA
 * 2014): {@code state += γ; return mix(state)} with γ the golden ratio times 2^64. Not for secrets.
 * Not thread-safe.
 */
public final class SeededRandom {
  private static final long GAMMA = 0x9E3779B97F4A7C15L;

  private long state;

  /**
   * Creates a generator.
   *
   * @param seed any number; adjacent seeds produce unrelated sequences
   */
  public SeededRandom(long seed) {
    state = seed;
  }

  /** Returns a uniformly distributed {@code long}. */
  public long nextLong() {
    state += GAMMA;
    return mix(state);
  }

  /**
   * Returns a uniformly distributed number from 0 to {@code bound - 1}.
   *
   * @param bound the exclusive upper bound, at least 1
   */
  public int below(int bound) {
    Require.atLeast("bound", bound, 1);
    // Rejection sampling: values beyond the largest multiple of bound would cause modulo bias.
    int fair = Integer.MAX_VALUE - Integer.MAX_VALUE % bound;
    int drawn;
    do {
      drawn = (int) (nextLong() >>> 33);
    } while (drawn >= fair);
    return drawn % bound;
  }

  /** Returns a number from {@code first} to {@code last}, inclusive. */
  public int between(int first, int last) {
    return first + below(last - first + 1);
  }

  /**
   * Returns true with the given probability.
   *
   * @param probability from 0 (never) to 1 (always)
   */
  public boolean chance(double probability) {
    return (nextLong() >>> 11) * 0x1.0p-53 < probability;
  }

  /** Returns a random element of {@code values}, which must not be empty. */
  public <T> T pick(List<T> values) {
    return values.get(below(values.size()));
  }

  /** Returns a list of the same values in random order. */
  public <T> List<T> shuffled(Collection<T> values) {
    List<T> shuffled = new ArrayList<>(values);
    for (int i = shuffled.size() - 1; i > 0; i--) {
      Collections.swap(shuffled, i, below(i + 1));
    }
    return shuffled;
  }

  /** Returns an array of {@code length} random bytes. */
  public byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) nextLong();
    }
    return bytes;
  }

  /** Returns a new generator whose sequence is independent of this one's subsequent numbers. */
  public SeededRandom split() {
    return new SeededRandom(mix(nextLong() ^ GAMMA));
  }

  /**
   * Applies the finalizer of SplitMix64, a bijection in which every input bit affects all output
   * bits.
   */
  public static long mix(long z) {
    long y = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
    y = (y ^ (y >>> 27)) * 0x94D049BB133111EBL;
    return y ^ (y >>> 31);
  }
}
