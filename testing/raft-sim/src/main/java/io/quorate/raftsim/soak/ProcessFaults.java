package io.quorate.raftsim.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Kills and pauses nodes, slows their disks and corrupts their logs.
 *
 * <p>Each method returns a {@link Healing}, which ends the fault.
 */
final class ProcessFaults {
  private static final int SLOW_MILLIS_MIN = 200;
  private static final int SLOW_MILLIS_MAX = 2_000;

  private final SoakGroup group;
  private final Targets targets;
  private final Random random;

  ProcessFaults(SoakGroup group, Targets targets, Random random) {
    this.group = group;
    this.targets = targets;
    this.random = random;
  }

  Healing kill(List<Long> which, List<String> description) {
    description.add("killed " + which);
    targets.markAffected(which);
    group.kill(which);
    return Healing.of(() -> group.start(which));
  }

  Healing pause(List<Long> which, Duration lasts, List<String> description) throws IOException {
    description.add("paused " + which);
    targets.markAffected(which);
    List<Process> pauses = new ArrayList<>();
    for (long node : which) {
      pauses.add(group.node(node).pause(lasts));
    }
    return Healing.of(() -> {
      for (Process each : pauses) {
        each.waitFor();
      }
    });
  }

  Healing slow(List<Long> which, List<String> description) {
    int millis = random.nextInt(SLOW_MILLIS_MIN, SLOW_MILLIS_MAX);
    description.add("disk of %s slow by %d ms".formatted(which, millis));
    which.forEach(node -> group.node(node).slow(Duration.ofMillis(millis)));
    return Healing.of(() -> which.forEach(node -> group.node(node).slow(Duration.ZERO)));
  }

  /**
   * Kills a node and corrupts its log.
   *
   * @param repair waits, after the restart, until the node's log is complete again
   */
  Healing damage(Corruption how, RepairWaiter repair, List<String> description) throws IOException {
    List<Long> which = targets.some(1);
    Healing killed = kill(which, description);
    for (long node : which) {
      description.add(how.damage(new LogDamage(group.node(node).data().resolve("log"), random)));
    }
    return new Healing(
        killed.heal(),
        () -> {
          for (long node : which) {
            repair.await(node, group.startedInDoubt(node));
          }
        });
  }

  /** A way to corrupt a log; returns a description of it. */
  interface Corruption {
    String damage(LogDamage log) throws IOException;
  }

  /** Waits for the repair of a node whose log was corrupted. */
  interface RepairWaiter {
    /** Returns when the node's log is complete again, or a timeout has been reported. */
    void await(long node, boolean detectedDataLoss) throws InterruptedException;
  }
}
