package io.quorate.raft;

import io.quorate.core.wal.WalException;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStore;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.storage.StoredReplica;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/** Applies a command line tool's offline change to the data directory of a stopped node. */
final class StoppedNode {

  /** An offline change, made of writes that are numbered consecutively from 1. */
  interface Change {
    /** Issues the writes, and returns the number of the last one. */
    long write(StoredReplica replica);

    /** Describes what was changed, to be printed. */
    String done();
  }

  private StoppedNode() {}

  /** Makes a change and prints what it was; returns the tool's exit code. */
  static int change(Path directory, int group, Change change, PrintStream out, PrintStream err) {
    if (!Files.isDirectory(directory.resolve("log"))) {
      err.println(directory + ": holds no group (expected: a server's directory)");
      return 1;
    }
    try (RaftStore store = RaftStore.open(directory.resolve("log"), RaftStoreConfig.defaults())) {
      if (!store.groups().contains(group)) {
        throw new IllegalArgumentException(
            "group: %d (expected: one of %s)".formatted(group, store.groups()));
      }
      StoredReplica replica =
          StoredReplica.open(
              store,
              group,
              SnapshotMark.beginning(Membership.NONE),
              GroupStores.snapshots(directory, group));
      Semaphore changes = new Semaphore(0);
      replica.listen(changes::release);
      long last = change.write(replica);
      replica.flush();
      while (replica.persistedUpTo() < last && !replica.hasFailed()) {
        changes.acquireUninterruptibly();
      }
      if (replica.hasFailed()) {
        throw new IllegalArgumentException(
            directory + ": the disk failed; the group may or may not have been changed");
      }
      out.println(change.done());
      return 0;
    } catch (WalException | StorageException | IllegalArgumentException e) {
      err.println(e.getMessage());
      return 1;
    }
  }
}
