package io.quorate.raftsim.world;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The trace of a run: a hash of all events and, if a consumer for text (the reader) is set, a line
 * of text for each. Runs with the same hash are identical, except with negligible probability.
 *
 * <pre>
 *   h' = mix(h ⊕ event) × φ
 * </pre>
 */
public final class Trace {
  private final @Nullable Consumer<String> reader;
  private long hash = 0xCBF29CE484222325L;

  Trace(@Nullable Consumer<String> reader) {
    this.reader = reader;
  }

  void add(long atNanos, String kind, long a, long b, long c) {
    mix(atNanos);
    mix(kind.hashCode());
    mix(a);
    mix(b);
    mix(c);
    if (reader != null) {
      say(atNanos, String.format(Locale.ROOT, "%s %d %d %d", kind, a, b, c));
    }
  }

  private void mix(long value) {
    long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
    hash = mixed ^ (mixed >>> 32);
  }

  /** Whether there is a reader for text. */
  public boolean isRead() {
    return reader != null;
  }

  /** Writes text that is not part of the hash. */
  public void say(long atNanos, String words) {
    if (reader != null) {
      reader.accept(String.format(Locale.ROOT, "%12.6f  %s", atNanos / 1e9, words));
    }
  }

  /** Writes text that is not part of the hash, and computes it only if there is a reader. */
  public void say(long atNanos, Supplier<String> words) {
    if (reader != null) {
      say(atNanos, words.get());
    }
  }

  /** The hash of all events so far. */
  public long hash() {
    return hash;
  }
}
