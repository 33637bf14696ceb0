package io.quorate.testkit.crash;

/** The remaining fault budget of one run, per {@link Fault.Kind} and in total. Not thread-safe. */
final class Budget {

  /**
   * The initial budget of a run.
   *
   * @param crashes coordinator crashes and pauses
   * @param aborts refusals and cancellations
   * @param transientFaults all other faults, such as lost messages
   * @param total faults of any kind
   */
  record Limits(int crashes, int aborts, int transientFaults, int total) {

    /** No limits, for replaying a run whose faults are fixed. */
    static final Limits NONE =
        new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** Returns the maximum number of faults in a run. */
    int faultsMax() {
      return Math.min(total, crashes + aborts + transientFaults);
    }

    Limits crashes(int changed) {
      return new Limits(changed, aborts, transientFaults, total);
    }

    Limits aborts(int changed) {
      return new Limits(crashes, changed, transientFaults, total);
    }

    Limits transientFaults(int changed) {
      return new Limits(crashes, aborts, changed, total);
    }

    Limits total(int changed) {
      return new Limits(crashes, aborts, transientFaults, changed);
    }
  }

  private int crashes;
  private int aborts;
  private int transientFaults;
  private int total;

  Budget(Limits limits) {
    crashes = limits.crashes();
    aborts = limits.aborts();
    transientFaults = limits.transientFaults();
    total = limits.total();
  }

  /** Returns whether the total budget is exhausted. */
  boolean isSpent() {
    return total == 0;
  }

  boolean allows(Fault fault) {
    if (total == 0) {
      return false;
    }
    return switch (fault.kind()) {
      case CRASH -> crashes > 0;
      case ABORT -> aborts > 0;
      case TRANSIENT -> transientFaults > 0;
    };
  }

  void spend(Fault fault) {
    total--;
    switch (fault.kind()) {
      case CRASH -> crashes--;
      case ABORT -> aborts--;
      case TRANSIENT -> transientFaults--;
    }
  }
}
