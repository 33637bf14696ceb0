package io.quorate.raftsim.soak;

import java.io.IOException;

/**
 * The two steps that end a fault.
 *
 * @param heal removes the fault, while other faults may still be active
 * @param settle runs after all faults have been removed, and waits for work that needs a healthy
 *     group, such as a log repair or a membership change
 */
record Healing(Step heal, Step settle) {
  /** A step that may fail. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** Returns the steps for a fault that needs no {@code settle} step. */
  static Healing of(Step heal) {
    return new Healing(heal, () -> {});
  }
}
