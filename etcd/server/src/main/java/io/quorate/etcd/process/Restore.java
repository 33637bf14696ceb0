package io.quorate.etcd.process;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.etcd.machine.EtcdMachine;
import io.quorate.etcd.server.EtcdMember;
import io.quorate.etcd.server.SnapshotFormat;
import io.quorate.etcd.server.Trash;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.HardState;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StoredReplica;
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
 * Makes the data directory of a new member from a snapshot. All members of a new cluster begin with
 * the same one.
 */
final class Restore {
  /** The first entry of the new log is the one after the snapshot. */
  private static final long FIRST = 1;

  private Restore() {}

  /** Returns what was done, to be printed. */
  static String run(List<String> arguments) throws IOException {
    Flags flags = Flags.read(arguments, Map.of(), "FILE");
    Path file = Path.of(flags.operands().getFirst());
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException(
          "restore: '%s' (expected: a file that etcdctl snapshot save has written)"
              .formatted(file));
    }
    Cluster cluster = Cluster.of(flags);
    Path directory = EtcdProcess.directory(flags);
    if (Files.exists(directory)) {
      throw flags.wrong(Flags.DATA_DIR, "a directory that does not exist yet");
    }
    check(file);
    EtcdMachine machine = new EtcdMachine(() -> 0, 0);
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      machine.restore(SnapshotFormat.state(in));
    }
    // Nobody can start a member from a directory that is half written.
    Path whole = directory.toAbsolutePath();
    Path part = whole.resolveSibling(whole.getFileName() + ".unfinished");
    Trash.delete(part);
    try {
      write(part, new SnapshotMark(FIRST, FIRST, cluster.voters()), machine.snapshot());
      Files.move(part, whole, StandardCopyOption.ATOMIC_MOVE);
      new FileSystemDisk(whole.resolveSibling("")).syncDirectory();
    } finally {
      Trash.delete(part);
    }
    return "%s: restored revision %d, %d keys"
        .formatted(directory, machine.keys().latest().revision(), machine.keys().latest().size());
  }

  private static void check(Path file) throws IOException {
    MessageDigest digest = SnapshotFormat.digest();
    boolean isSound = false;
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
      isSound =
          left == 0 && Arrays.equals(digest.digest(), in.readNBytes(SnapshotFormat.HASH_BYTES));
    }
    if (!isSound) {
      throw new IOException(file + ": damaged, or not a snapshot (its SHA-256 is another)");
    }
  }

  private static void write(Path directory, SnapshotMark mark, StateMachine.View state)
      throws IOException {
    try (state;
        RaftStore store = RaftStore.open(directory.resolve("log"), RaftStoreConfig.defaults())) {
      StoredReplica replica =
          StoredReplica.open(
              store,
              EtcdMember.GROUP,
              SnapshotMark.beginning(mark.membership()),
              directory.resolve("snapshots-" + EtcdMember.GROUP));
      Semaphore changes = new Semaphore(0);
      replica.listen(changes::release);
      replica.save(mark, state);
      replica.hardState(1, new HardState(mark.term(), 0));
      replica.installSnapshot(2, mark);
      replica.flush();
      while (replica.persistedUpTo() < 2 && !replica.hasFailed()) {
        changes.acquireUninterruptibly();
      }
      if (replica.hasFailed()) {
        throw new IOException(directory + ": the disk failed");
      }
    }
  }
}
