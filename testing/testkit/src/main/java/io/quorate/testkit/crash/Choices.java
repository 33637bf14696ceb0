package io.quorate.testkit.crash;

/**
 * Makes the choices wherever a run could continue in more than one way. The choice points are
 * numbered from 0 in each run; choice 0 means no fault. A run is a function of its choices, so
 * those that are not 0 are enough to repeat it.
 */
abstract class Choices {
  private int point;

  /** Starts the next run. */
  void restart() {
    point = 0;
  }

  /**
   * Which fault strikes, if any.
   *
   * @param codes the first is 0 for none, then those of the faults that may
   * @param count how many of {@code codes} there are
   */
  final int fault(int[] codes, int count) {
    int at = point++;
    return count == 1 ? decided(at) : decideFault(at, codes, count);
  }

  /** One of {@code count} ways, all of them legal at no cost: 0 to {@code count - 1}. */
  final int free(int count) {
    int at = point++;
    return count == 1 ? decided(at) : decideFree(at, count);
  }

  /** There is one way only; always 0. */
  int decided(int at) {
    return 0;
  }

  abstract int decideFault(int at, int[] codes, int count);

  abstract int decideFree(int at, int count);
}
