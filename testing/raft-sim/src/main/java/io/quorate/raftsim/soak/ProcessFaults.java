package io.quorate.raftsim.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Kills and pauses nodes, slows their disks and corrupts their logs. */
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

  Healing kill(List<Long> which, List<String> words) {
    words.add("killed " + which);
    targets.strike(which);
    group.kill(which);
    return Healing.of(() -> group.start(which));
  }

  Healing pause(List<Long> which, Duration lasts, List<String> words) throws IOException {
    words.add("paused " + which);
    targets.strike(which);
    List<Process> pauses = new ArrayList<>();
    for (long node : which) {
      pauses.add(group.node(node).pause(lasts));
    }
    return Healing.of(
        () -> {
          for (Process each : pauses) {
            var unused = each.waitFor();
          }
        });
  }

  Healing slow(List<Long> which, List<String> words) {
    int millis = random.nextInt(SLOW_MILLIS_MIN, SLOW_MILLIS_MAX);
    words.add("disk of %s slow by %d ms".formatted(which, millis));
    which.forEach(node -> group.node(node).slow(Duration.ofMillis(millis)));
    return Healing.of(() -> which.forEach(node -> group.node(node).slow(Duration.ZERO)));
  }

  /**
   * Kills a node and corrupts its log.
   *
   * @param whole waits, after the restart, until the node's log is complete again
   */
  Healing damage(Damaging how, WholeAgain whole, List<String> words) throws IOException {
    List<Long> which = targets.some(1);
    Healing killed = kill(which, words);
    for (long node : which) {
      words.add(how.damage(new LogDamage(group.node(node).data().resolve("log"), random)));
    }
    return new Healing(
        killed.heal(),
        () -> {
          for (long node : which) {
            whole.await(node, group.startedInDoubt(node));
          }
        });
  }

  /** A way to corrupt a log; returns a description of it. */
  interface Damaging {
    String damage(LogDamage log) throws IOException;
  }

  /** Waits for the repair of a node whose log was corrupted. */
  interface WholeAgain {
    /** Returns when the node's log is complete again, or a time-out has been reported. */
    void await(long node, boolean startedInDoubt) throws InterruptedException;
  }
}
