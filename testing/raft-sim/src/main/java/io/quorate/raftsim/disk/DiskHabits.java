package io.quorate.raftsim.disk;

/**
 * The fault injection settings of a simulated disk: its latencies and failure probabilities.
 *
 * @param forceNanos the mean duration of an fsync
 * @param slowForce the probability of a slow fsync, 0 to 1
 * @param slowNanos the mean duration of a slow fsync
 * @param failedForce the probability that an fsync fails, 0 to 1
 * @param cacheMiss the probability that entries are not in memory, 0 to 1
 * @param failedSave roughly the probability that writing a snapshot fails, 0 to 1; the other files
 *     of its directory, and reads, fail less often
 * @param full the probability that the disk reports no space, 0 to 1
 * @param lies whether it reports writes as durable that are not; no protocol tolerates that
 */
public record DiskHabits(
    long forceNanos,
    double slowForce,
    long slowNanos,
    double failedForce,
    double cacheMiss,
    double failedSave,
    double full,
    boolean lies) {

  /** Returns the settings of a disk without faults. */
  public static DiskHabits calm() {
    return new DiskHabits(500_000, 0, 0, 0, 0, 0, 0, false);
  }

  /** Returns a copy for a disk that reports writes as durable when they are not. */
  public DiskHabits lying() {
    return new DiskHabits(
        forceNanos, slowForce, slowNanos, failedForce, cacheMiss, failedSave, full, true);
  }
}
