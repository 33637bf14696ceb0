package io.quorate.raftsim.node;

/**
 * The fault injection settings of a simulated node: its scheduling delays and crash rate.
 *
 * @param laneNanos the mean time that a task waits for the consensus thread
 * @param applyNanos the mean time that a task waits for the state machine's thread
 * @param fileNanos the mean time that a task waits for the file I/O thread
 * @param tasksMax the maximum number of tasks in one iteration of the event loop
 * @param crashAtEffect the probability that the node crashes just before a write or a send, 0 to 1
 */
public record NodeHabits(
    long laneNanos, long applyNanos, long fileNanos, int tasksMax, double crashAtEffect) {

  /** Returns the settings of a node without delays or crashes. */
  public static NodeHabits calm() {
    return new NodeHabits(20_000, 20_000, 80_000, 8, 0);
  }
}
