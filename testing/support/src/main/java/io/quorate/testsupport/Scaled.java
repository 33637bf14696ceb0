package io.quorate.testsupport;

import java.util.stream.LongStream;

/**
 * The sizes of tests that run twice: briefly in their own tier, and in full in {@code .ci/long},
 * which selects them by the tag {@code scaled}. {@code -Dquorate.full} runs them in full anywhere.
 */
public final class Scaled {
  private Scaled() {}

  /** Returns the number of seeds, rounds or faults for this run. */
  public static int count(int brief, int full) {
    return Boolean.getBoolean("quorate.full") ? full : brief;
  }

  /** Returns the seeds from 1 to {@link #count}. */
  public static LongStream seeds(int brief, int full) {
    return LongStream.rangeClosed(1, count(brief, full));
  }
}
