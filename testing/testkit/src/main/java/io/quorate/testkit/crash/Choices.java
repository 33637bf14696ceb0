package io.quorate.testkit.crash;

/**
 * Resolves the nondeterminism of a run. Choice points are numbered from 0 in each run, and choice 0
 * means no fault. A run is fully determined by its choices, so the non-zero ones suffice to replay
 * it.
 */
abstract class Choices {
  private int point;

  /** Starts the next run. */
  void restart() {
    point = 0;
  }

  /**
   * Chooses a fault to inject and returns its code, or 0 for none.
   *
   * @param codes 0, followed by the codes of the candidate faults
   * @param count the number of valid elements in {@code codes}
   */
  final int fault(int[] codes, int count) {
    int at = point++;
    return count == 1 ? skipChoice(at) : decideFault(at, codes, count);
  }

  /**
   * Chooses one of {@code count} alternatives that use no fault budget, such as delivery orders.
   */
  final int chooseAlternative(int count) {
    int at = point++;
    return count == 1 ? skipChoice(at) : decideAlternative(at, count);
  }

  /** Passes a choice point that has only one alternative, and returns 0. */
  int skipChoice(int at) {
    return 0;
  }

  abstract int decideFault(int at, int[] codes, int count);

  abstract int decideAlternative(int at, int count);
}
