package io.quorate.raft;

import io.quorate.core.internal.Require;
import io.quorate.raft.core.CoreConfig;
import io.quorate.raft.replica.ReplicaConfig;
import io.quorate.raft.storage.RaftStoreConfig;

/**
 * Computes an upper bound on the memory that Raft uses in a process, in bytes, by assuming that
 * every configured queue is full at the same time. The bound excludes the state machines, the views
 * of them that are being written to snapshots, and the JVM and its libraries.
 *
 * <pre>
 *   process = ofLog + transport + sum of ofGroup over all groups
 * </pre>
 *
 * <p>For the transport's bound, see {@link
 * io.quorate.raft.transport.grpc.GrpcTransportConfig#memoryBytesMax}.
 */
public final class MemoryCeiling {
  /** Index data of each batch in the log: 24 bytes in the core, 32 in the store. */
  private static final int BATCH_BYTES = 56;

  private MemoryCeiling() {}

  /**
   * Returns the bound in bytes for the log that all groups share: two write buffers, plus the same
   * amount for batches that are not yet durable.
   */
  public static long ofLog(RaftStoreConfig store) {
    return 4L * store.wal().queueBytesMax();
  }

  /**
   * Returns the bound in bytes for one group. The default snapshot threshold grows with a state
   * beyond 64 MiB; for such a state, pass its size as {@link ReplicaConfig#snapshotBytes}.
   *
   * @param nodes the number of nodes in the group, including this one
   * @param batchBytes the mean size of a batch, at least 1. 16 KiB is a conservative estimate for a
   *     group under load; with a single caller, each command forms its own batch
   */
  public static long ofGroup(
      ServerConfig server,
      ReplicaConfig replica,
      RaftStoreConfig store,
      int nodes,
      long batchBytes) {
    Require.atLeast("nodes", nodes, 1);
    Require.atLeast("batchBytes", batchBytes, 1);
    CoreConfig core = replica.core();
    long waiting = server.inboxBytesMax() + server.proposalBytesMax();
    long unanswered = core.uncommittedBytesMax() + replica.unappliedBytesMax();
    long applying = 2 * replica.applyBytesMax();
    long catchingUp = (nodes - 1) * core.inflightBytesMax();
    long threshold =
        replica.snapshotBytes() == ReplicaConfig.SNAPSHOT_BYTES_AUTOMATIC
            ? 64 << 20
            : replica.snapshotBytes();
    long batches = (threshold + core.retainBytesMax()) / batchBytes;
    return waiting
        + unanswered
        + store.cacheBytesMax()
        + applying
        + catchingUp
        + batches * BATCH_BYTES;
  }
}
