package io.quorate.saga;

/** How a step completes. The ordinals are stored in the log, so new constants go at the end. */
enum StepRole {
  /** Calls a participant and takes its response. */
  CALL,
  /** Sends a message and waits for the reply. */
  REQUEST,
  /** Waits for a signal. */
  AWAIT,
  /** Waits for a timer. */
  SLEEP,
  /** Completes when the steps for all items of its list have completed. */
  FOR_EACH;

  /** Returns whether the step changes a participant, and may therefore need a compensation. */
  boolean hasEffect() {
    return this == CALL || this == REQUEST;
  }

  /** Returns whether the step waits durably, outside of any call. */
  boolean waits() {
    return this != CALL && this != FOR_EACH;
  }
}
