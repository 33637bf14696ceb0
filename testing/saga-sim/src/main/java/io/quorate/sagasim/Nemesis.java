package io.quorate.sagasim;

import io.quorate.sagasim.log.SimDatabase;
import java.util.function.Consumer;

/** Injects the faults of processes, deployments and the database, until the faults stop. */
record Nemesis(
    EventLoop events, Scenario scenario, Cluster cluster, SimDatabase database, Workload workload) {
  void start() {
    if (scenario.hasDeployments()) {
      repeat(2_000, 16_000, () -> workload.next().ifPresent(cluster::deploy));
    }
    for (Occurrence fault : scenario.faults()) {
      switch (fault) {
        case CRASH -> repeatOnReplica(Replica::crash);
        case PAUSE -> repeatOnReplica(replica -> replica.pause(events.millis(100, 6_000)));
        case CLOCK_BEHIND -> repeatOnReplica(replica -> replica.suspend(events.millis(500, 9_000)));
        case FAILOVER -> repeat(4_000, 30_000, this::failOver);
        default -> throw new IllegalArgumentException("not a scheduled fault: " + fault);
      }
    }
  }

  private void repeat(int minMillis, int maxMillis, Runnable fault) {
    events.after(
        events.millis(minMillis, maxMillis),
        () -> {
          if (events.hasFaults()) {
            fault.run();
            repeat(minMillis, maxMillis, fault);
          }
        });
  }

  private void repeatOnReplica(Consumer<Replica> fault) {
    repeat(
        500, 14_000, () -> cluster.pick(any -> true).ifPresent(replica -> inject(replica, fault)));
  }

  private void inject(Replica replica, Consumer<Replica> fault) {
    if (events.random.chance(0.5)) {
      fault.accept(replica);
    } else {
      replica.arm(() -> fault.accept(replica));
    }
  }

  private void failOver() {
    events.note("database", "lag", "the standby stops replicating");
    database.stopReplication();
    events.after(
        events.millis(10, 3_000),
        () -> {
          events.note("database", Occurrence.FAILOVER, "");
          workload.onFailover(database.failOver());
        });
  }
}
