package io.quorate.raft;

import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.wal.WalException;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.internal.storage.RaftStore;
import io.quorate.raft.internal.storage.StoredReplica;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.storage.RaftStoreConfig;
import io.quorate.raft.storage.SnapshotDamagedException;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.storage.VoteLostException;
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

  /** The highest term that an operator may choose. Metrics and JSON readers hold it exactly. */
  private static final long TERM_MAX = 1L << 53;

  private StoppedNode() {}

  /** Returns the option {@code --term}, or 0 without it. */
  static long term(Arguments arguments) {
    return arguments.number("--term", 1, TERM_MAX, 0);
  }

  /** Returns the term in which a new history begins. */
  static long termAfter(long stored, long option) {
    if (option != 0 && option <= stored) {
      throw new IllegalArgumentException(
          "--term: %d (expected: > %d, and above every term used so far)"
              .formatted(option, stored));
    }
    return Math.max(option, stored + 1);
  }

  /** Makes a change and prints what it was; returns the tool's exit code. */
  static int change(Path directory, int group, Change change, PrintStream out, PrintStream err) {
    if (!Files.isDirectory(directory.resolve("log"))) {
      err.println(directory + ": holds no group; specify the data directory of a Raft server");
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
      awaitDurable(directory, replica, change.write(replica));
      out.println(change.done());
      return 0;
    } catch (WalException | StorageException | IllegalArgumentException e) {
      err.println(e.getMessage());
      if (e instanceof VoteLostException || e instanceof SnapshotDamagedException) {
        err.println("If no node is intact, restore a backup with 'quorate raft restore'.");
      }
      return 1;
    }
  }

  static void awaitDurable(Path directory, StoredReplica replica, long write) {
    Semaphore changes = new Semaphore(0);
    replica.listen(changes::release);
    replica.flush();
    while (replica.persistedUpTo() < write && !replica.hasFailed()) {
      changes.acquireUninterruptibly();
    }
    if (replica.hasFailed()) {
      throw new IllegalArgumentException(
          directory + ": the disk failed; the group may or may not have been changed");
    }
  }

  /** Returns the lines that tell the operator how to continue after a fork. */
  static String afterFork(StoredReplica replica) {
    return """

    The group's new identity is %s; it refuses nodes with the old data.
    Run this command on no other node. Start this one first. Then start the others one at a time,
    with empty directories and stores and with Membership.NONE, and 'quorate raft add' each.\
    """
        .formatted(IdentityStamp.text(replica.identity()));
  }
}
