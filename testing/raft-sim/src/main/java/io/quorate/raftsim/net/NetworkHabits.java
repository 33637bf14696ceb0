package io.quorate.raftsim.net;

/**
 * The fault injection settings of the simulated network: its latencies and failure probabilities.
 *
 * @param loss the probability that a message is lost, 0 to 1
 * @param told the probability that a loss is reported to the sender, 0 to 1
 * @param duplicate the probability that a message is delivered twice, 0 to 1
 * @param delayNanos the mean delay of a message
 * @param late the probability of a long delay, 0 to 1
 * @param lateNanos the mean of long delays
 * @param brokenTransfer the probability that a piece of a snapshot is lost, 0 to 1
 * @param deafLeaver the probability that a leader which transfers leadership then receives no
 *     messages for a while, 0 to 1
 */
public record NetworkHabits(
    double loss,
    double told,
    double duplicate,
    long delayNanos,
    double late,
    long lateNanos,
    double brokenTransfer,
    double deafLeaver) {

  /** Returns the settings of a network without faults. */
  public static NetworkHabits calm() {
    return new NetworkHabits(0, 0, 0, 500_000, 0, 0, 0, 0);
  }
}
