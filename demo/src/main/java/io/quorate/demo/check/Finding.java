package io.quorate.demo.check;

/**
 * The result of checking one invariant.
 *
 * @param promise the description of the invariant
 * @param figures the measured values, with examples of any violations
 * @param holds whether the invariant holds
 */
public record Finding(String promise, String figures, boolean holds, Kind kind) {
  /** The conditions under which a finding is meaningful. */
  public enum Kind {
    /** The invariant must hold at all times. */
    ALWAYS,
    /** The invariant needs to hold only while no order is in flight. */
    AT_REST,
    /** Checks that a fault hit live traffic, which a very short run cannot guarantee. */
    COVERAGE
  }

  public Finding(String promise, String figures, boolean holds) {
    this(promise, figures, holds, Kind.ALWAYS);
  }

  /** Returns a copy that is marked as meaningful only while no order is in flight. */
  Finding atRest() {
    return new Finding(promise, figures, holds, Kind.AT_REST);
  }

  /** Returns a copy that is marked as a check that a fault hit live traffic. */
  public Finding ofCoverage() {
    return new Finding(promise, figures, holds, Kind.COVERAGE);
  }
}
