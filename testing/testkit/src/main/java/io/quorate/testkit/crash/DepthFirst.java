package io.quorate.testkit.crash;

import java.util.Arrays;

/** Enumerates every sequence of choices, depth first. */
final class DepthFirst extends Choices {

  /** A choice point with more than one alternative. */
  private static final class Fork {
    final int at;
    final int count;
    final int[] codes;
    int taken;

    Fork(int at, int count, int[] codes) {
      this.at = at;
      this.count = count;
      this.codes = codes;
    }

    int code() {
      return codes.length == 0 ? taken : codes[taken];
    }
  }

  private static final int[] NONE = {};

  private Fork[] forks = new Fork[64];
  private int depth;
  private int passed;

  @Override
  void restart() {
    super.restart();
    passed = 0;
  }

  /** Backtracks to the next sequence, or returns false if all have been explored. */
  boolean next() {
    while (depth > 0) {
      Fork last = forks[depth - 1];
      last.taken++;
      if (last.taken < last.count) {
        return true;
      }
      depth--;
    }
    return false;
  }

  Script script() {
    Script.Builder script = new Script.Builder();
    for (int i = 0; i < depth; i++) {
      script.put(forks[i].at, forks[i].code());
    }
    return script.build();
  }

  @Override
  int decideFault(int at, int[] codes, int count) {
    return decide(at, count, codes);
  }

  @Override
  int decideAlternative(int at, int count) {
    return decide(at, count, NONE);
  }

  private int decide(int at, int count, int[] codes) {
    if (passed == depth) {
      if (depth == forks.length) {
        forks = Arrays.copyOf(forks, 2 * depth);
      }
      forks[depth++] = new Fork(at, count, codes.length == 0 ? NONE : Arrays.copyOf(codes, count));
    }
    Fork fork = forks[passed++];
    if (fork.at != at || fork.count != count) {
      throw new NotDeterministicException(
          "reached choice point %d with %d alternatives, but an earlier run reached point %d with %d"
              .formatted(at, count, fork.at, fork.count));
    }
    return fork.code();
  }
}
