package io.quorate.saga.scripts;

import java.util.ArrayList;
import java.util.List;

/**
 * Enumerates every run that deviates at most a given number of times. The first option of each
 * choice is the usual one, and any other is a deviation. A run must be deterministic.
 */
final class Script {
  private record Choice(int taken, int options) {}

  private final int deviationsMax;
  private final List<Choice> made = new ArrayList<>();
  private final List<Object> story = new ArrayList<>();
  private int position;
  private int deviations;
  private boolean isSuspended;

  Script(int deviationsMax) {
    this.deviationsMax = deviationsMax;
  }

  /** Returns this run's option. */
  <T> T choose(List<T> options) {
    if (isSuspended || deviations == deviationsMax) {
      return options.getFirst();
    }
    if (position == made.size()) {
      made.add(new Choice(0, options.size()));
    }
    int taken = made.get(position++).taken();
    if (taken > 0) {
      deviations++;
      story.add(options.get(taken));
    }
    return options.get(taken);
  }

  /** While the script is suspended, every choice is the usual one. */
  void suspend(boolean value) {
    isSuspended = value;
  }

  /** Adds something other than a deviation to the story. */
  void tell(String what) {
    story.add(what);
  }

  boolean has(Enum<?> deviation) {
    return story.contains(deviation);
  }

  int deviations() {
    return deviations;
  }

  /** Prepares the next run, and returns false if there is none. */
  boolean next() {
    position = 0;
    deviations = 0;
    isSuspended = false;
    story.clear();
    while (!made.isEmpty()) {
      Choice last = made.removeLast();
      if (last.taken() + 1 < last.options()) {
        made.add(new Choice(last.taken() + 1, last.options()));
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return story.toString();
  }
}
