package io.quorate.raft.replica;

import static java.util.Objects.requireNonNull;

import io.quorate.core.internal.Require;
import io.quorate.raft.core.CoreConfig;

/**
 * The immutable options of a node in one group. Start from {@link #of}.
 *
 * @param core the options of the consensus core
 * @param group the id of the group, 0 to 65535
 * @param applyBytesMax the maximum bytes of entries passed to the state machine at a time, which a
 *     single batch may exceed; default 1 MiB. A larger value means fewer thread wake-ups, but reads
 *     wait longer
 * @param unappliedBytesMax the maximum bytes of committed entries by which the leader's state
 *     machine may lag, beyond which proposals are rejected; default 64 MiB
 * @param snapshotBytes the bytes of applied entries after which a snapshot is taken, or a durable
 *     state machine is synced; default {@link #SNAPSHOT_BYTES_AUTOMATIC}
 * @param commandBytesMax the maximum size of a command in bytes; default 4 MiB. On every node, a
 *     command plus {@value #COMMAND_OVERHEAD_BYTES} bytes of overhead must fit into a log record
 *     and a transport message
 */
public record ReplicaConfig(
    CoreConfig core,
    int group,
    long applyBytesMax,
    long unappliedBytesMax,
    long snapshotBytes,
    int commandBytesMax) {

  /** The bytes that a log record or a message needs in addition to the command that it carries. */
  public static final int COMMAND_OVERHEAD_BYTES = 256;

  /**
   * The default of {@link #snapshotBytes}: 16 MiB for a durable state machine. For one in memory,
   * about 64 MiB or the size of its last snapshot if that is larger. Every other value is a fixed
   * threshold.
   */
  public static final long SNAPSHOT_BYTES_AUTOMATIC = (64 << 20) - 1;

  /** The largest group id. */
  public static final int GROUP_MAX = 0xFFFF;

  public ReplicaConfig {
    requireNonNull(core, "core");
    Require.within("group", group, 0, GROUP_MAX);
    Require.atLeast("applyBytesMax", applyBytesMax, 1);
    Require.atLeast("unappliedBytesMax", unappliedBytesMax, 1);
    Require.atLeast("snapshotBytes", snapshotBytes, 1);
    Require.atLeast("commandBytesMax", commandBytesMax, 1);
  }

  /** Returns the default options for the given core options and group id. */
  public static ReplicaConfig of(CoreConfig core, int group) {
    return new ReplicaConfig(core, group, 1 << 20, 64 << 20, SNAPSHOT_BYTES_AUTOMATIC, 4 << 20);
  }

  /** Returns a copy in which {@link CoreConfig#messageBytesMax} is capped at {@code bytes}. */
  public ReplicaConfig messageBytesWithin(long bytes) {
    return core.messageBytesMax() <= bytes
        ? this
        : new ReplicaConfig(
            core.messageBytesMax(bytes),
            group,
            applyBytesMax,
            unappliedBytesMax,
            snapshotBytes,
            commandBytesMax);
  }

  /** Returns a copy with the given {@link #snapshotBytes}. */
  public ReplicaConfig snapshotBytes(long bytes) {
    return new ReplicaConfig(core, group, applyBytesMax, unappliedBytesMax, bytes, commandBytesMax);
  }

  /** Returns a copy with the given {@link #commandBytesMax}. */
  public ReplicaConfig commandBytesMax(int bytes) {
    return new ReplicaConfig(core, group, applyBytesMax, unappliedBytesMax, snapshotBytes, bytes);
  }
}
