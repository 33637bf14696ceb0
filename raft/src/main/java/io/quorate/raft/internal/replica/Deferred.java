package io.quorate.raft.internal.replica;

import java.util.ArrayList;
import java.util.List;

/** Inputs that wait for the group's identity, in order of arrival. Confined to the event loop. */
final class Deferred {
  private final long weightMax;
  private final List<Runnable> inputs = new ArrayList<>();
  private long weight;

  Deferred(long weightMax) {
    this.weightMax = weightMax;
  }

  /** Adds an input; returns false if the limit has been reached. */
  boolean add(long inputWeight, Runnable input) {
    if (weight >= weightMax) {
      return false;
    }
    weight += inputWeight;
    return inputs.add(input);
  }

  /** Runs the inputs, which may add themselves again. */
  void retry() {
    if (!inputs.isEmpty()) {
      List<Runnable> due = List.copyOf(inputs);
      inputs.clear();
      weight = 0;
      due.forEach(Runnable::run);
    }
  }
}
