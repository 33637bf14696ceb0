package io.quorate.testkit.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Resolves the nondeterminism of a real disk, such as which writes survive a power loss. The same
 * sequence of calls always returns the same results.
 */
@FunctionalInterface
public interface Choices {

  /**
   * Returns a number from 0 to {@code options - 1}. When the choice concerns what survives a power
   * loss, 0 is the oldest state (only fsynced data) and the highest number is the newest.
   *
   * @param options the number of alternatives, at least 1
   */
  int pick(int options);

  /** Returns choices under which only durable data survives. */
  static Choices oldest() {
    return options -> 0;
  }

  /** Returns choices under which everything survives, as if all caches had been flushed in time. */
  static Choices newest() {
    return options -> options - 1;
  }

  /** Returns pseudo-random choices that are reproducible from {@code seed}. */
  static Choices seeded(long seed) {
    return new SplittableRandom(seed)::nextInt;
  }

  /**
   * Runs {@code body} once for every possible sequence of choices.
   *
   * @param runsMax the maximum number of runs
   * @return the number of runs
   * @throws IllegalStateException if more than {@code runsMax} runs are needed
   */
  static int exhaustively(int runsMax, Consumer<Choices> body) {
    List<Integer> picks = new ArrayList<>();
    List<Integer> limits = new ArrayList<>();
    for (int run = 1; ; run++) {
      if (run > runsMax) {
        throw new IllegalStateException(
            "trying all choices takes more than %d runs; raise runsMax, or use seeded()"
                .formatted(runsMax));
      }
      int[] position = {0};
      body.accept(options -> {
        int at = position[0]++;
        if (at == picks.size()) {
          picks.add(0);
          limits.add(options);
        }
        return picks.get(at);
      });
      int last = picks.size() - 1;
      while (last >= 0 && picks.get(last) + 1 == limits.get(last)) {
        picks.removeLast();
        limits.removeLast();
        last--;
      }
      if (last < 0) {
        return run;
      }
      picks.set(last, picks.get(last) + 1);
    }
  }
}
