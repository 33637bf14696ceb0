package io.quorate.raftsim.soak;

import java.io.IOException;

/**
 * The steps that end a fault.
 *
 * @param heal ends the fault; others may still be active
 * @param settle runs after all faults have ended, and waits for what only a working group can do
 */
record Healing(Step heal, Step settle) {
  /** A step that may fail. */
  interface Step {
    void run() throws IOException, InterruptedException;
  }

  /** A healing without a second step. */
  static Healing of(Step heal) {
    return new Healing(heal, () -> {});
  }
}
