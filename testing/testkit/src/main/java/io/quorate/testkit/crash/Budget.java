package io.quorate.testkit.crash;

/** The remaining fault budget of one run, per {@link Fault.Kind} and in total. Not thread-safe. */
final class Budget {

  /**
   * The initial budget of a run.
   *
   * @param crashes coordinator crashes and pauses
   * @param turns refusals and cancellations
   * @param mishaps all other faults, such as lost messages
   * @param total faults of any kind
   */
  record Limits(int crashes, int turns, int mishaps, int total) {

    /** No limits, for replaying a run whose faults are fixed. */
    static final Limits NONE =
        new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** Returns the maximum number of faults in a run. */
    int most() {
      return Math.min(total, crashes + turns + mishaps);
    }

    Limits crashes(int changed) {
      return new Limits(changed, turns, mishaps, total);
    }

    Limits turns(int changed) {
      return new Limits(crashes, changed, mishaps, total);
    }

    Limits mishaps(int changed) {
      return new Limits(crashes, turns, changed, total);
    }

    Limits total(int changed) {
      return new Limits(crashes, turns, mishaps, changed);
    }
  }

  private int crashes;
  private int turns;
  private int mishaps;
  private int total;

  Budget(Limits limits) {
    crashes = limits.crashes();
    turns = limits.turns();
    mishaps = limits.mishaps();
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
      case TURN -> turns > 0;
      case MISHAP -> mishaps > 0;
    };
  }

  void spend(Fault fault) {
    total--;
    switch (fault.kind()) {
      case CRASH -> crashes--;
      case TURN -> turns--;
      case MISHAP -> mishaps--;
    }
  }
}
