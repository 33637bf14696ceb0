package io.quorate.raftsim.internal.disk;

import io.quorate.testkit.disk.Choices;
import io.quorate.testkit.disk.Fault;
import io.quorate.testkit.disk.FaultPlan;
import io.quorate.testkit.disk.Operation;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** The simulated log and snapshot directories of a node, and the damage that they can suffer. */
record Directories(SimDisk log, SimDisk snapshots) {
  Directories() {
    this(new SimDisk(), new SimDisk());
  }

  Directories copy() {
    return new Directories(log.copy(), snapshots.copy());
  }

  Directories afterProcessDeath() {
    return new Directories(log.afterProcessDeath(), snapshots.afterProcessDeath());
  }

  /**
   * Returns the directories after a power failure. If {@code mayTearLog} is true, random parts of
   * the log's unsynced writes survive (torn writes); otherwise all of them are lost.
   */
  Directories afterPowerLoss(SplittableRandom random, boolean mayTearLog) {
    return new Directories(
        log.afterPowerLoss(mayTearLog ? random::nextInt : Choices.oldest()),
        snapshots.afterPowerLoss(random::nextInt));
  }

  void plan(FaultPlan plan) {
    log.plan(plan);
    snapshots.plan(plan);
  }

  /**
   * Simulates a power failure after {@code changes} more modifying operations. The interrupted
   * write keeps {@code keptBytes} bytes.
   */
  void stopAfter(int changes, int keptBytes) {
    int[] left = {changes};
    plan(operation ->
        operation.kind() == Operation.Kind.READ || left[0]-- > 0
            ? Fault.NONE
            : new Fault.PowerLoss(left[0] == -1 ? keptBytes : 0));
  }

  void capacityBytes(long bytes) {
    log.capacityBytes(bytes);
    snapshots.capacityBytes(bytes);
  }

  /**
   * Corrupts a segment of the log, the second copy of the term and vote, or one file of the
   * snapshot directory. Returns the names of the files.
   */
  List<String> corrupt(SplittableRandom random) throws IOException {
    int kind = random.nextInt(5);
    SimDisk disk = kind < 3 ? log : snapshots;
    // After a failed fsync, the page cache hides a torn copy until the power fails.
    SimDisk durable = snapshots.copy().afterPowerLoss(Choices.oldest());
    List<String> torn =
        durable.list().stream().filter(name -> !hasEqualCopies(durable, name)).toList();
    List<String> names =
        disk.list().stream()
            .filter(name ->
                switch (kind) {
                  case 0 -> name.startsWith("hard-state-") && random.nextInt(3) != 0;
                  case 1, 2 -> name.endsWith(".wal");
                  default ->
                      name.contains(".") || (hasEqualCopies(disk, name) && !torn.contains(name));
                })
            .toList();
    if (kind > 0 && !names.isEmpty()) {
      names = List.of(names.get(random.nextInt(names.size())));
    }
    return names.stream().filter(name -> flip(disk, name, random)).toList();
  }

  /**
   * Returns whether a file that stores its contents twice has two identical copies. Only then may
   * one be corrupted, because an interrupted write may already have destroyed the other.
   */
  private static boolean hasEqualCopies(SimDisk disk, String name) {
    byte[] file = disk.contents(name);
    int half = file.length / 2;
    return Arrays.equals(file, 0, half, file, half, file.length);
  }

  /** Flips a bit in the written part of a file; one among unused zeros would have no effect. */
  private static boolean flip(SimDisk disk, String name, SplittableRandom random) {
    byte[] contents = disk.contents(name);
    int bytes = contents.length;
    while (bytes > 0 && contents[bytes - 1] == 0) {
      bytes--;
    }
    if (bytes > 0) {
      disk.flip(name, random.nextInt(bytes), random.nextInt(8));
    }
    return bytes > 0;
  }
}
