package io.quorate.sagasoak;

import io.quorate.core.time.Ticker;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Release;
import io.quorate.raftsim.internal.soak.link.LinkState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;

/** Injects seeded faults, one at a time, between the steps of three rolling deployments. */
final class Faults {
  private enum Fault {
    KILL,
    SUSPEND,
    SILENCE,
    RESTART,
    CRASH_DATABASE
  }

  /** The replacement of one instance, due after a percentage of the run. */
  private record Deployment(int percent, String name, Release release) {}

  private final Cluster cluster;
  private final Duration lease;
  private final Random random;
  private final Queue<Deployment> deployments = new ArrayDeque<>();
  private final long startNanos = Ticker.system().nanos();

  Faults(Cluster cluster, Duration lease, long seed) {
    this.cluster = cluster;
    this.lease = lease;
    random = new Random(seed);
  }

  /** Plans an upgrade from {@code earlier}, a rollback to it, and a second upgrade. */
  void planDeployments(Release earlier) {
    plan(2, Release.current());
    plan(40, earlier);
    plan(50, Release.current());
  }

  private void plan(int percent, Release release) {
    List<String> names = shuffled(Cluster.NAMES);
    for (int i = 0; i < names.size(); i++) {
      deployments.add(new Deployment(percent + 3 * i, names.get(i), release));
    }
  }

  /** Returns the number of planned replacements that have not happened. */
  int deploymentsLeft() {
    return deployments.size();
  }

  /**
   * Runs for {@code length}. A fault follows each replacement, so that it hits mixed releases. A
   * run of at least {@link Round#FULL} continues until all deployments are complete, even on a slow
   * machine.
   */
  void run(Duration length) throws Exception {
    Queue<Fault> next = new ArrayDeque<>();
    boolean hasJustDeployed = false;
    boolean isFull = length.compareTo(Round.FULL) >= 0;
    while (elapsedMillis() < length.toMillis() || (isFull && !deployments.isEmpty())) {
      Thread.sleep(lease.dividedBy(2));
      for (String name : Cluster.NAMES) {
        if (!cluster.instance(name).process().isAlive()) {
          throw new IOException("instance " + name + " exited unexpectedly");
        }
      }
      Deployment due = deployments.peek();
      if (!hasJustDeployed
          && due != null
          && elapsedMillis() >= length.toMillis() * due.percent() / 100) {
        print("deploy " + due.release() + " on " + due.name());
        cluster.replace(due.name(), deployments.remove().release());
        if (cluster.allShare()) {
          cluster.awaitAllActive();
          print("active replicas: " + Cluster.NAMES.stream().map(cluster::release).toList());
        }
        hasJustDeployed = true;
      } else {
        if (next.isEmpty()) {
          next.addAll(
              shuffled(
                  Stream.of(Fault.values())
                      .filter(fault -> fault != Fault.CRASH_DATABASE || cluster.mysql().isPresent())
                      .toList()));
        }
        inject(next.remove(), shuffled(Cluster.NAMES).getFirst());
        hasJustDeployed = false;
      }
    }
  }

  private void inject(Fault fault, String name) throws IOException, InterruptedException {
    print(
        fault == Fault.CRASH_DATABASE
            ? "crash the database"
            : fault.name().toLowerCase(Locale.ROOT) + " " + name);
    ChildProcess process = cluster.instance(name).process();
    long outageMillis = (long) (lease.toMillis() * random.nextDouble(1.3, 2.3));
    switch (fault) {
      case KILL -> {
        process.kill();
        Thread.sleep(random.nextLong(outageMillis));
        cluster.start(name, cluster.release(name));
      }
      case SUSPEND -> {
        process.signal("STOP");
        Thread.sleep(outageMillis);
        process.signal("CONT");
      }
      case SILENCE -> {
        cluster.link(name).set(LinkState.STALLED);
        Thread.sleep(outageMillis);
        // The data in transit is either lost with its connections, or delivered late.
        if (random.nextBoolean()) {
          cluster.link(name).set(LinkState.CUT);
        }
        cluster.link(name).set(LinkState.OPEN);
      }
      case CRASH_DATABASE -> cluster.mysql().orElseThrow().crashAndRestart();
      case RESTART -> cluster.replace(name, cluster.release(name));
    }
  }

  private <T> List<T> shuffled(List<T> values) {
    List<T> copy = new ArrayList<>(values);
    Collections.shuffle(copy, random);
    return copy;
  }

  private long elapsedMillis() {
    return Duration.ofNanos(Ticker.system().nanos() - startNanos).toMillis();
  }

  private void print(String event) {
    System.out.printf(Locale.ROOT, "%6.1f s  %s%n", elapsedMillis() / 1e3, event);
  }
}
