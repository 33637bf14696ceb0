package io.quorate.raft;

import io.quorate.raft.internal.EventLoop;
import io.quorate.raft.internal.GroupRunner;
import io.quorate.raft.internal.SnapshotExecutor;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.replica.ReplicaConfig;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The parts of a group that runs on a server. */
record JoinedGroup(
    ReplicaConfig config,
    RaftNode node,
    GroupRunner runner,
    StoredReplica stored,
    EventLoop apply,
    SnapshotExecutor snapshots,
    Replica replica) {
  /** Shuts down the threads of a stopped replica; returns false if one had to be abandoned. */
  boolean release(LongSupplier nanosLeft) {
    // Always wait briefly, so that an idle thread is not abandoned just because another group used
    // up the shared timeout.
    boolean isApplied =
        apply.closeWithin(Math.max(nanosLeft.getAsLong(), Duration.ofMillis(20).toNanos()));
    if (!isApplied) {
      replica.abandonStateMachine();
      apply.interrupt();
    }
    boolean isWritten = snapshots.await(nanosLeft.getAsLong());
    if (!isWritten) {
      replica.abandonStateMachine();
    }
    snapshots.abandon();
    return isApplied && isWritten;
  }
}
