package io.quorate.raftsim;

import java.util.Locale;

/**
 * A violated invariant.
 *
 * @param seed the seed of the run, which reproduces the violation
 * @param invariant the name of the invariant
 * @param what the details
 * @param atNanos when, in virtual time
 */
public record Violation(long seed, String invariant, String what, long atNanos) {
  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "seed %d: %s is violated after %.6f s: %s",
        seed,
        invariant,
        atNanos / 1e9,
        what);
  }
}
