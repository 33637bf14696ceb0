package io.quorate.raft.internal.replica;

import io.quorate.core.time.Ticker;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.Status;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Schedules snapshots so that the log can be compacted. A durable state machine takes a checkpoint
 * instead, which only syncs its store and records the position; it writes a full snapshot only on
 * request. Confined to the event loop.
 */
final class Snapshots {
  /** A checkpoint copies nothing, and frequent ones shorten the log that a restart reads. */
  private static final long CHECKPOINT_BYTES = 16 << 20;

  private static final int DOUBLINGS_MAX = 4;

  private final Replica replica;
  private final RaftCore core;
  private final Applier applier;
  private final ReplicaStore store;
  private final SnapshotVault vault;
  private final long everyBytes;
  private final Ticker ticker;
  private final long backoffNanos;

  /** Snapshots that have failed in a row, and when the next requested one may start. */
  private int failures;

  private long retryNanos;

  /** The bytes that were applied since the last snapshot was started. */
  private long bytes;

  private boolean isTaking;

  /** The callbacks that wait for a snapshot, and run whether it succeeds or not. */
  private final List<Runnable> requests = new ArrayList<>();

  /**
   * The index of the snapshot from which a durable state machine was just restored; reset to 0 when
   * the next checkpoint or snapshot starts.
   */
  private long restoredIndex;

  /** The index up to which compaction was requested, overriding the usual retention. */
  private long compactIndex;

  Snapshots(
      Replica replica,
      RaftCore core,
      Applier applier,
      ReplicaStore store,
      SnapshotVault vault,
      ReplicaConfig config,
      Ticker ticker) {
    this.ticker = ticker;
    this.backoffNanos = config.core().electionTimeout().toNanos();
    this.replica = replica;
    this.core = core;
    this.applier = applier;
    this.store = store;
    this.vault = vault;
    this.everyBytes = config.snapshotBytes();
  }

  void takeSoon() {
    if (applier.durable() == null) {
      forceThreshold();
    } else {
      provide(() -> {});
    }
  }

  /** Runs the callback when there is a snapshot to send, or the attempt to write one has failed. */
  void provide(Runnable ready) {
    requests.add(ready);
    applied(0);
  }

  private void forceThreshold() {
    bytes = Long.MAX_VALUE / 2;
    applied(0);
  }

  void compactSoon(long index) {
    compactIndex = index;
    replica.compact(index);
    if (isWanted(index) && !isTaking) {
      forceThreshold();
    }
  }

  /** Records that a snapshot replaces the state. */
  void restored(SnapshotMark mark) {
    bytes = 0;
    restoredIndex = applier.durable() == null ? 0 : mark.index();
  }

  /**
   * Returns the number of applied bytes that triggers a snapshot or checkpoint. The automatic
   * threshold grows with the last snapshot, which bounds write amplification for a large state.
   */
  private long thresholdBytes() {
    if (everyBytes != ReplicaConfig.SNAPSHOT_BYTES_AUTOMATIC) {
      return everyBytes;
    }
    return applier.durable() == null
        ? Math.max(everyBytes, applier.snapshotBytes())
        : CHECKPOINT_BYTES;
  }

  private boolean isRequestDue() {
    return !requests.isEmpty() && (failures == 0 || ticker.nanos() - retryNanos >= 0);
  }

  /**
   * Records that more bytes were passed to the state machine, and starts a snapshot or checkpoint
   * if one is due.
   */
  void applied(long more) {
    bytes += more;
    long index = replica.handedIndex();
    boolean isRequested = isRequestDue() || restoredIndex > 0;
    if (isTaking
        || !replica.isEstablished()
        || !(isRequested || (bytes >= thresholdBytes() && isWanted(index)))) {
      return;
    }
    Status status = core.status();
    // After a restart, a durable machine is ahead until the core has learned the commit index.
    if (index == 0 || index > status.applyIndex() || replica.stopped() != null) {
      return;
    }
    if (core.knowsMembershipAt(index)) {
      take(
          new SnapshotMark(index, core.termAt(index), core.membershipAt(index)),
          status.baseIndex());
    }
  }

  private void take(SnapshotMark mark, long baseIndex) {
    isTaking = true;
    bytes = 0;
    List<Runnable> served = isRequestDue() ? List.copyOf(requests) : List.of();
    requests.subList(0, served.size()).clear();
    boolean isFull = applier.durable() == null || !served.isEmpty();
    Consumer<Boolean> done =
        saved -> {
          isTaking = false;
          // A newer snapshot may have been received from the leader meanwhile.
          if (saved && isWanted(mark.index())) {
            store.snapshotTaken(mark);
            replica.step(new Input.SnapshotTaken(mark));
            replica.compact(compactIndex);
          }
          if (isFull) {
            retryNanos = ticker.nanos() + (backoffNanos << Math.min(failures, DOUBLINGS_MAX));
            failures = saved ? 0 : failures + 1;
            if (failures == 1) {
              requests.add(() -> {}); // Further attempts wait for a follower or the threshold.
            }
          }
          served.forEach(Runnable::run);
        };
    if (isFull) {
      applier.snapshot(mark, baseIndex, vault, done);
    } else {
      applier.checkpoint(mark, Math.max(baseIndex, restoredIndex + 1), vault, done);
    }
    restoredIndex = 0;
  }

  private boolean isWanted(long index) {
    return replica.stopped() == null && index > core.status().snapshot().index();
  }
}
