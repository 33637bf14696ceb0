package io.quorate.raftsim;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.internal.replica.Replica;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raftsim.internal.disk.WalDisk;
import io.quorate.raftsim.internal.node.SimNode;
import io.quorate.testkit.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/** A snapshot file, and the ways in which an operator restores it. */
record Backup(String name, byte[] bytes) {
  static Backup of(ScriptedGroup group) throws IOException {
    SimNode leader = group.leader();
    leader.onLoop(Replica::snapshotNow);
    group.write();
    SimDisk files = leader.disk().snapshotFiles();
    String name =
        files.list().stream().filter(each -> each.endsWith(".snapshot")).toList().getLast();
    return new Backup(name, files.contents(name));
  }

  Disk copyTo(Disk directory) throws IOException {
    try (DiskFile file = directory.create(name)) {
      file.write(ByteBuffer.wrap(bytes), 0);
      file.force();
    }
    directory.syncDirectory();
    return directory;
  }

  /**
   * Returns a copy that is truncated or has a flipped bit. The damage begins before the 16-byte
   * trailer, because a backup that lacks only its trailer is still valid.
   */
  Backup damaged(SplittableRandom random) {
    int at = random.nextInt(bytes.length - 16);
    byte[] flipped = bytes.clone();
    flipped[at] ^= (byte) (1 << random.nextInt(8));
    return new Backup(name, random.nextBoolean() ? flipped : Arrays.copyOf(bytes, at));
  }

  /** Returns a tool that restores this backup as {@code raft restore --members} does. */
  WalDisk.Tool restore(NodeIds voters, long term) {
    return (log, snapshots) ->
        StoredReplica.restore(log, 0, snapshots, copyTo(new SimDisk()), name, voters, term);
  }

  /**
   * Returns a tool that restores this backup as a single-node group, as {@code raft restore} does
   * without {@code --members}. A term of 0 means that the operator specifies no term.
   */
  WalDisk.Tool restoreAlone(long node, long term, SplittableRandom random) {
    return (log, snapshots) ->
        StoredReplica.restore(log, 0, snapshots, copyTo(new SimDisk()), name, node)
            .fork(NodeIds.of(node), term, random.nextLong());
  }
}
