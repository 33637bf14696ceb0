package io.quorate.raft.internal.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.opentelemetry.api.metrics.ObservableMeasurement;
import io.quorate.raft.core.Status;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.telemetry.RaftAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The observable instruments, which are read when metrics are collected. */
final class RaftGauges {
  private final Meter meter;
  private final List<ObservableMeasurement> all = new ArrayList<>();

  final ObservableLongMeasurement proposals;
  final ObservableLongMeasurement reads;
  private final ObservableLongMeasurement groups;
  private final ObservableLongMeasurement diskFree;
  private final ObservableLongMeasurement diskFull;
  private final ObservableLongMeasurement logSize;
  private final ObservableLongMeasurement queueUsage;
  private final ObservableDoubleMeasurement forceWait;
  private final ObservableDoubleMeasurement statusAge;
  private final ObservableLongMeasurement leading;
  private final ObservableLongMeasurement doubt;
  private final ObservableLongMeasurement term;
  private final ObservableLongMeasurement base;
  private final ObservableLongMeasurement applied;
  private final ObservableLongMeasurement committed;
  private final ObservableLongMeasurement durable;
  private final ObservableLongMeasurement last;
  private final ObservableLongMeasurement applyLag;
  private final ObservableDoubleMeasurement applyStall;
  private final ObservableLongMeasurement foreignPeers;
  private final ObservableLongMeasurement failuresTolerated;
  private final ObservableLongMeasurement followerLag;
  private final ObservableLongMeasurement followerInFlight;
  private final ObservableLongMeasurement followerState;

  RaftGauges(Meter meter) {
    this.meter = meter;
    proposals = counter("proposals", "{proposal}", "Proposals made at this node, by outcome");
    reads = counter("reads", "{read}", "Reads made at this node, by outcome");
    groups = upDownCounter("groups", "{group}", "Groups on this node, by state");
    queueUsage = upDownCounter("queue.usage", "By", "Bytes queued for the consensus thread");
    diskFree = upDownCounter("disk.free", "By", "Bytes that are free on the disk of the log");
    diskFull = gauge("disk.full", "1", "1 while the disk is too full to accept commands, else 0");
    logSize = upDownCounter("log.size", "By", "Bytes of the log that all groups share");
    forceWait = seconds("disk.force.wait", "How long the oldest running fsync has taken so far");
    statusAge = seconds("status.age", "The age of the values that the gauges report");
    leading = gauge("leading", "1", "1 if this node is the leader, else 0");
    doubt =
        gauge("doubt", "1", "1 while entries that this node acknowledged may be missing, else 0");
    term = gauge("term", "{term}", "The latest term that this node has seen");
    base = entries("log.base", "The last entry that was compacted");
    applied = entries("log.applied", "The last entry the state machine has applied");
    committed = entries("log.committed", "The last entry known to be committed");
    durable = entries("log.durable", "The last entry on this node's disk");
    last = entries("log.last", "The last entry of the log");
    applyLag = entries("apply.lag", "Committed entries that the state machine has not applied");
    applyStall = seconds("apply.stall", "How long the state machine's thread has been stalled");
    foreignPeers = gauge("peers.foreign", "{node}", "Nodes that have the history of another group");
    failuresTolerated =
        gauge(
            "failures.tolerated",
            "{node}",
            "How many more voters may fail before the group loses its quorum");
    followerLag =
        entries("follower.lag", "Entries of the leader that a follower has not acknowledged");
    followerInFlight =
        upDownCounter("follower.in_flight", "By", "Bytes of entries in flight to a follower");
    followerState = gauge("follower.state", "1", "1 for the follower's current state");
  }

  private ObservableLongMeasurement counter(String name, String unit, String description) {
    return added(
        meter
            .counterBuilder("quorate.raft." + name)
            .setUnit(unit)
            .setDescription(description)
            .buildObserver());
  }

  /** Creates an instrument for values that can be summed across nodes or groups. */
  private ObservableLongMeasurement upDownCounter(String name, String unit, String description) {
    return added(
        meter
            .upDownCounterBuilder("quorate.raft." + name)
            .setUnit(unit)
            .setDescription(description)
            .buildObserver());
  }

  private ObservableLongMeasurement gauge(String name, String unit, String description) {
    return added(
        meter
            .gaugeBuilder("quorate.raft." + name)
            .ofLongs()
            .setUnit(unit)
            .setDescription(description)
            .buildObserver());
  }

  private ObservableLongMeasurement entries(String name, String description) {
    return gauge(name, "{entry}", description);
  }

  private ObservableDoubleMeasurement seconds(String name, String description) {
    return added(
        meter
            .gaugeBuilder("quorate.raft." + name)
            .setUnit("s")
            .setDescription(description)
            .buildObserver());
  }

  private <T extends ObservableMeasurement> T added(T measurement) {
    all.add(measurement);
    return measurement;
  }

  /**
   * Calls {@code report}, which writes to these instruments, whenever metrics are collected, until
   * closed.
   */
  BatchCallback registerCallback(Runnable report) {
    ObservableMeasurement[] others =
        all.subList(1, all.size()).toArray(ObservableMeasurement[]::new);
    return meter.batchCallback(report, all.getFirst(), others);
  }

  /** Reports the metrics of the node. */
  void node(Map<String, Long> groupsByState, long forceWaitNanos, Attributes node) {
    for (String state : Reading.STATES) {
      groups.record(
          groupsByState.getOrDefault(state, 0L),
          node.toBuilder().put(RaftAttributes.GROUP_STATE, state).build());
    }
    forceWait.record(forceWaitNanos / 1e9, node);
  }

  void space(RaftStore store, Attributes node) {
    long free = store.freeBytes();
    if (free >= 0) {
      diskFree.record(free, node);
    }
    diskFull.record(store.hasRoom() ? 0 : 1, node);
    logSize.record(store.logBytes(), node);
  }

  /** Reports the queues of one group. */
  void queues(GroupRunner runner, Attributes of) {
    queueUsage.record(
        runner.proposalBytes(), of.toBuilder().put(RaftAttributes.QUEUE, "proposals").build());
    queueUsage.record(
        runner.inboxBytes(), of.toBuilder().put(RaftAttributes.QUEUE, "messages").build());
  }

  /** Reports the status of one group. */
  void group(Reading reading, long nowNanos, Attributes of) {
    Status status = reading.status();
    statusAge.record((nowNanos - reading.atNanos()) / 1e9, of);
    leading.record(reading.leads() ? 1 : 0, of);
    doubt.record(status.inDoubt() ? 1 : 0, of);
    term.record(status.hardState().term(), of);
    base.record(status.baseIndex(), of);
    applied.record(status.appliedIndex(), of);
    committed.record(status.commitIndex(), of);
    durable.record(status.durableIndex(), of);
    last.record(status.lastIndex(), of);
    applyLag.record(Math.max(0, status.commitIndex() - status.appliedIndex()), of);
    applyStall.record(reading.health().stall().toNanos() / 1e9, of);
    foreignPeers.record(reading.health().foreignPeers().size(), of);
    if (reading.leads()) {
      status.failuresTolerated().ifPresent(many -> failuresTolerated.record(many, of));
    }
    for (Status.Follower each : reading.leads() ? status.followers() : List.<Status.Follower>of()) {
      Attributes peer =
          of.toBuilder().put(RaftAttributes.PEER, Long.toUnsignedString(each.node())).build();
      followerLag.record(Math.max(0, status.lastIndex() - each.match()), peer);
      followerInFlight.record(each.inflightBytes(), peer);
      followerState.record(
          1, peer.toBuilder().put(RaftAttributes.PEER_STATE, stateOf(each)).build());
    }
  }

  private static String stateOf(Status.Follower follower) {
    return follower.active() ? follower.state().name().toLowerCase(Locale.ROOT) : "silent";
  }
}
