package io.quorate.raftsim.fault;

import io.quorate.raftsim.disk.DiskHabits;
import io.quorate.raftsim.net.NetworkHabits;
import io.quorate.raftsim.node.NodeHabits;
import java.util.SplittableRandom;

/**
 * The kinds of faults in a run, and their rates. Each seed draws its own set: a fault is off, or
 * has a random rate up to a limit, so that runs stress different things. Source: Groce et al.,
 * "Swarm Testing", ISSTA 2012.
 *
 * <p>The limits are percentages, or counts per virtual second:
 *
 * <ul>
 *   <li>Network: lost (30%), duplicated (20%) and late (10%) messages, lost snapshot chunks (30%),
 *       and one-way or two-way partitions (2).
 *   <li>Nodes: crashes (2), pauses (2), {@code stuck-apply} (2) and {@code slow-restore} (50%).
 *       Clocks drift as far as leases allow, or threefold without leases.
 *   <li>Disks: hanging (1) and failing (0.2%) fsyncs, a full disk (1), and corruption after a crash
 *       (50%).
 *   <li>Operations: leadership transfers (2), membership changes that leave at least three voters
 *       (3), {@code remove} down to one voter (0.5), and {@code compact} (2).
 *   <li>Operator errors: {@code reuse} of an ID, {@code wipe} of a disk, {@code drop} of a group,
 *       {@code restore} of an older disk and {@code swap} of two (1 each), and an {@code absent}
 *       voter that never starts (0.3).
 * </ul>
 *
 * <p>A disk is corrupted, wiped or replaced only when the group is guaranteed to tolerate it: a
 * majority of the voters must have all their data, and the remaining voters must be able to detect
 * the loss. {@code Tolerance} defines the exact conditions.
 *
 * <p>Nodes run the real store on a simulated file system. A crash is a power loss or a killed
 * process, and can tear a write or interrupt recovery. Log segments, the term and vote, and all
 * files of the snapshot directory suffer I/O errors and flipped bits. Log records are small, so
 * batches above 4 KiB are stored by reference.
 *
 * @param network lost and delayed messages
 * @param disk slow, failing and full disks
 * @param node slow threads, and crashes in the middle of a step
 * @param partitions network partitions per second
 * @param crashes crashes between steps, per second
 * @param pauses paused nodes per second
 * @param stalls hanging disks per second
 * @param fills temporarily full disks per second
 * @param rot the probability that the disk is corrupt at a restart, 0 to 1
 * @param churn membership changes per second
 * @param transfers leadership transfers per second
 * @param drift how much faster one node's clock may run than another's, as a fraction
 * @param operators changes and mistakes of operators
 */
public record Faults(
    NetworkHabits network,
    DiskHabits disk,
    NodeHabits node,
    double partitions,
    double crashes,
    double pauses,
    double stalls,
    double fills,
    double rot,
    double churn,
    double transfers,
    double drift,
    OperatorFaults operators) {

  /** Returns a set in which all faults are disabled. */
  public static Faults none() {
    return new Faults(
        NetworkHabits.calm(),
        DiskHabits.calm(),
        NodeHabits.calm(),
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        OperatorFaults.none());
  }

  /**
   * Draws the faults of a seed.
   *
   * @param random the seed's random numbers
   * @param electionNanos the group's election timeout
   * @param driftMax the largest clock drift
   */
  public static Faults swarm(SplittableRandom random, long electionNanos, double driftMax) {
    NetworkHabits network =
        new NetworkHabits(
            rate(random, 0.3),
            rate(random, 1),
            rate(random, 0.2),
            50_000 + random.nextLong(electionNanos / 40),
            rate(random, 0.1),
            electionNanos,
            rate(random, 0.3),
            rate(random, 1));
    DiskHabits disk =
        new DiskHabits(
            50_000 + random.nextLong(electionNanos / 40),
            rate(random, 0.1),
            electionNanos / 2,
            rate(random, 0.002),
            rate(random, 0.5),
            rate(random, 0.3),
            rate(random, 0.2),
            false);
    NodeHabits node =
        new NodeHabits(
            1_000 + random.nextLong(100_000),
            1_000 + random.nextLong(random.nextInt(4) == 0 ? electionNanos / 10 : 100_000),
            1_000 + random.nextLong(random.nextInt(4) == 0 ? 2 * electionNanos : 400_000),
            1 + random.nextInt(16),
            rate(random, 0.001));
    return new Faults(
        network,
        disk,
        node,
        rate(random, 2),
        rate(random, 2),
        rate(random, 2),
        rate(random, 1),
        rate(random, 1),
        rate(random, 0.5),
        rate(random, 3),
        rate(random, 2),
        random.nextBoolean() ? driftMax : 0,
        OperatorFaults.swarm(random));
  }

  static double rate(SplittableRandom random, double max) {
    double rate = random.nextDouble() * max;
    return random.nextBoolean() ? rate : 0;
  }
}
