package io.quorate.benchmarks.run;

/** How a measured process ended. */
public sealed interface ForkOutcome {

  /** It did its task. */
  record Finished() implements ForkOutcome {}

  /**
   * It did not.
   *
   * @param why for people, with the end of what it printed
   */
  record Failed(String why) implements ForkOutcome {}
}
