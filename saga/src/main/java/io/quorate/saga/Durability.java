package io.quorate.saga;

/**
 * Determines which of a saga's log records are fsynced before the saga proceeds. A decision to undo
 * is always fsynced before any compensation runs.
 */
public enum Durability {
  /**
   * Makes the result of every step durable before the next step starts, at a cost of N + 1 forced
   * writes (each waits for an fsync) for N steps. A crash repeats at most the calls that were in
   * flight.
   */
  EVERY_STEP,
  /**
   * Fsyncs only the start, at a cost of one forced write per saga. A crash may repeat every step,
   * so each participant must return its stored response for a repeated key, as the barrier does. A
   * saga that has run for an hour also fsyncs its end.
   *
   * <p>After a crash or a restart, including a deployment, a saga that had begun to run only moves
   * forward, because its caller may already have received a successful outcome: its deadline and
   * cancellation requests no longer apply, and a step that exhausts its retries is parked instead
   * of undoing the saga. An operator cannot undo it either, except by taking its pivot as undone.
   *
   * <p>A saga with a wait, a request or an external step cannot use this durability.
   */
  START_DURABLE
}
