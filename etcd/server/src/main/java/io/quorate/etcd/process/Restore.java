package io.quorate.etcd.process;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.etcd.internal.server.EtcdMember;
import io.quorate.etcd.internal.server.Restoration;
import io.quorate.etcd.internal.server.SnapshotFormat;
import io.quorate.etcd.internal.server.Trash;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The {@code restore} command, which creates a member's data directory from a snapshot file. All
 * members of the new cluster must be restored from the same snapshot.
 */
final class Restore {
  private Restore() {}

  /** Runs the command and returns a summary to print. */
  static String run(List<String> arguments) throws IOException {
    Flags flags = Flags.read(arguments, Map.of(), "FILE");
    Path file = Path.of(flags.operands().getFirst());
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException(
          "restore: '%s' (expected: a file that etcdctl snapshot save has written)"
              .formatted(file));
    }
    Cluster cluster = Cluster.of(flags);
    Path directory = DataDirectory.path(flags);
    if (Files.exists(directory)) {
      throw flags.wrong(Flags.DATA_DIR, "a directory that does not exist yet");
    }
    verifyChecksum(file);
    Restoration restoration;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      restoration = new Restoration(SnapshotFormat.state(in), cluster.voters());
    }
    // Write to a temporary directory and rename it atomically, so that a crash cannot leave a
    // partial data directory from which a member could start.
    Path target = directory.toAbsolutePath();
    Path part = target.resolveSibling(target.getFileName() + ".unfinished");
    Trash.delete(part);
    try {
      write(part, restoration, cluster.voters());
      MemberFile.of(flags.with(Map.of(Flags.CLUSTER_STATE, "new")), restoration.lineage())
          .write(part);
      Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
      new FileSystemDisk(target.resolveSibling("")).syncDirectory();
    } finally {
      Trash.delete(part);
    }
    return "%s: restored revision %d, %d keys"
        .formatted(directory, restoration.keys().revision(), restoration.keys().size());
  }

  private static void verifyChecksum(Path file) throws IOException {
    MessageDigest digest = SnapshotFormat.digest();
    boolean isValid = false;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] part = new byte[64 << 10];
      long left = Files.size(file) - SnapshotFormat.HASH_BYTES;
      while (left > 0) {
        int read = in.readNBytes(part, 0, (int) Math.min(left, part.length));
        if (read == 0) {
          break;
        }
        digest.update(part, 0, read);
        left -= read;
      }
      isValid =
          left == 0 && Arrays.equals(digest.digest(), in.readNBytes(SnapshotFormat.HASH_BYTES));
    }
    if (!isValid) {
      throw new IOException(file + ": damaged, or not a snapshot (SHA-256 checksum mismatch)");
    }
  }

  private static void write(Path directory, Restoration restoration, Membership voters)
      throws IOException {
    try (RaftStore store = RaftStore.open(directory.resolve("log"), RaftStoreConfig.defaults())) {
      StoredReplica replica =
          StoredReplica.open(
              store,
              EtcdMember.GROUP,
              SnapshotMark.beginning(voters),
              directory.resolve("snapshots-" + EtcdMember.GROUP));
      Semaphore changes = new Semaphore(0);
      replica.listen(changes::release);
      long last = restoration.writeTo(replica, replica);
      while (replica.persistedUpTo() < last && !replica.hasFailed()) {
        changes.acquireUninterruptibly();
      }
      if (replica.hasFailed()) {
        throw new IOException(directory + ": the disk failed");
      }
    }
  }
}
