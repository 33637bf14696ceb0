package io.quorate.raftsim.internal.node;

/** Thrown to crash a node in the middle of a step, so that the rest of the step does not run. */
final class SimCrash extends Error {
  private static final long serialVersionUID = 1;

  SimCrash() {
    super("crashed", null, false, false);
  }
}
