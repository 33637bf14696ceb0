package io.quorate.raftsim.internal.world;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The trace of a run: a hash of all events and, if an output is set, a line of text for each. Runs
 * with the same hash are identical, except with negligible probability.
 *
 * <p>Each field of an event is XORed into the hash, which is then scrambled by multiplication.
 */
public final class Trace {
  private final @Nullable Consumer<String> output;
  private long hash = 0xCBF29CE484222325L;

  Trace(@Nullable Consumer<String> output) {
    this.output = output;
  }

  void add(long atNanos, String kind, long a, long b, long c) {
    mix(atNanos);
    mix(kind.hashCode());
    mix(a);
    mix(b);
    mix(c);
    if (output != null) {
      say(atNanos, String.format(Locale.ROOT, "%s %d %d %d", kind, a, b, c));
    }
  }

  private void mix(long value) {
    long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
    hash = mixed ^ (mixed >>> 32);
  }

  /** Whether there is an output for text. */
  public boolean isRead() {
    return output != null;
  }

  /** Writes text that is not part of the hash. */
  public void say(long atNanos, String text) {
    if (output != null) {
      output.accept(String.format(Locale.ROOT, "%12.6f  %s", atNanos / 1e9, text));
    }
  }

  /** Writes text that is not part of the hash, and computes it only if there is an output. */
  public void say(long atNanos, Supplier<String> text) {
    if (output != null) {
      say(atNanos, text.get());
    }
  }

  /** The hash of all events so far. */
  public long hash() {
    return hash;
  }
}
