package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.Room;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.replica.ReplicaStore;
import io.quorate.raft.internal.replica.SnapshotVault;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.Payload;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.membership.Membership;
import io.quorate.raft.quorum.NodeIds;
import io.quorate.raft.storage.StorageException;
import io.quorate.raft.storage.VoteLostException;
import io.quorate.raft.transport.SnapshotSink;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ReplicaStore} and {@link SnapshotVault} on top of a group's log in a {@link
 * RaftStore} and its snapshots in a {@link SnapshotStore}. Those classes document threading,
 * durability and errors.
 */
public final class StoredReplica implements ReplicaStore, SnapshotVault {
  private final GroupStore log;
  private final SnapshotStore snapshots;
  private final RaftStore store;
  private final StoredIdentity identity;

  /**
   * Notifies the replica that writes have become durable or have failed; null until {@link #listen}
   * is called.
   */
  private volatile @Nullable Runnable listener;

  /**
   * The last snapshot that was sent completely. If it is requested again, the receiver may have
   * rejected it as corrupt, so it is verified before it is resent.
   */
  private volatile @Nullable SnapshotMark sent;

  private StoredReplica(
      RaftStore store, int group, SnapshotMark beginning, SnapshotStore snapshots) {
    this.store = store;
    this.snapshots = snapshots;
    identity = new StoredIdentity(snapshots);
    log = store.open(group, beginning, snapshots, identity, this::changed);
    if (log.hardStateInDoubt()) {
      throw new VoteLostException(group);
    }
  }

  /**
   * Opens a group, with its snapshots in a directory.
   *
   * @param beginning the empty snapshot with which a new group begins
   * @throws VoteLostException if the group's vote may be lost
   * @throws StorageException if the disk fails, is full, or holds data of a newer release
   */
  public static StoredReplica open(
      RaftStore store, int group, SnapshotMark beginning, Path directory) {
    return open(store, group, beginning, SnapshotStore.open(directory));
  }

  /** Opens a group with a snapshot store that is already open. */
  public static StoredReplica open(
      RaftStore store, int group, SnapshotMark beginning, SnapshotStore snapshots) {
    return new StoredReplica(store, group, beginning, snapshots);
  }

  /**
   * Opens a group from a backup, with one node as its only member. Call {@link #fork} next.
   *
   * @param directory the group's snapshot directory
   * @param source the directory that contains the backup
   * @throws IllegalArgumentException if the store or the directory has data of the group
   * @throws io.quorate.raft.storage.SnapshotDamagedException if the backup is corrupt or incomplete
   */
  public static StoredReplica restore(
      RaftStore store, int group, Disk directory, Disk source, String name, long node)
      throws IOException {
    return restore(store, group, directory, source, name, NodeIds.of(node), 0);
  }

  /**
   * Opens a group from a backup, with other voters and another term. The identity derives from
   * these and the backup's index, so nodes with equal arguments form one group without a fork.
   *
   * @param term replaces the backup's term if it is higher
   */
  public static StoredReplica restore(
      RaftStore store,
      int group,
      Disk directory,
      Disk source,
      String name,
      NodeIds voters,
      long term)
      throws IOException {
    directory.createDirectory();
    if (!store.isNew(group)
        || store.dropping().contains(group)
        || directory.list().stream()
            .anyMatch(each -> SnapshotFile.isComplete(each) || each.equals("checkpoint"))) {
      throw new IllegalArgumentException(
          "group %d already has data in this directory; move the directory away first"
              .formatted(group));
    }
    for (String leftover : List.of("identity", StoredSessions.FILE)) {
      if (directory.list().contains(leftover)) {
        directory.delete(leftover);
      }
    }
    try (SnapshotReader backup = SnapshotReader.open(source, name);
        SnapshotWriter copy =
            SnapshotStore.open(directory, SnapshotStore.CHUNK_BYTES)
                .write(
                    new SnapshotMark(
                        backup.mark().index(),
                        Math.max(term, backup.mark().term()),
                        Membership.of(voters.toArray())))) {
      for (ByteBuffer chunk = backup.nextChunk(); chunk != null; chunk = backup.nextChunk()) {
        copy.write(chunk);
      }
      copy.finish(backup.identity());
    }
    return open(
        store,
        group,
        SnapshotMark.beginning(Membership.NONE),
        SnapshotStore.open(directory, SnapshotStore.CHUNK_BYTES));
  }

  /**
   * Begins a new history after the log of a stopped node: gives the group a new identity, replaces
   * its voters, and lets this node become leader without their votes. It must be the first change
   * after opening, and may be repeated after a crash.
   *
   * @param random the bits of the new identity
   * @return the number of the last write; the caller flushes, and waits until it is durable
   * @throws IllegalArgumentException if this node could not lead afterwards; nothing is changed
   */
  public long fork(NodeIds voters, long random) {
    return fork(voters, 0, random);
  }

  /** Forks like {@link #fork(NodeIds, long)}, in a term that is at least {@code termMin}. */
  public long fork(NodeIds voters, long termMin, long random) {
    Restored restored = restored();
    requireElectable(restored, voters);
    Payload members = new Payload.Configuration(Membership.of(voters, NodeIds.none()));
    long term = Math.max(termMin, restored.hardState().term() + 1);
    identity.fork(restored.log().lastIndex(), random);
    hardState(1, new HardState(term, 0));
    append(2, new EntryBatch(term, restored.log().lastIndex() + 1, members));
    // lost(true) resets the non-voter index, which could keep this node from campaigning.
    starts(3, restored.starts().lost(true).lost(false).alone(true));
    return 3;
  }

  private static void requireElectable(Restored restored, NodeIds voters) {
    String otherwise = ", or restore a backup with 'quorate raft restore'";
    if (restored.inDoubt()) {
      throw new IllegalArgumentException(
          "the log is corrupt or incomplete, so this node cannot lead; use another node"
              + otherwise);
    }
    long self = restored.starts().node();
    // Until the new voters are committed, a voter of the snapshot may campaign too.
    if (self != 0
        && !voters.union(restored.snapshot().membership().quorum().voters()).contains(self)) {
      throw new IllegalArgumentException(
          "the voters %s do not include this node, %s, so it cannot lead; include it%s"
              .formatted(voters, Long.toUnsignedString(self), otherwise));
    }
  }

  /** The state from which the group starts. */
  public Restored restored() {
    return log.restored();
  }

  /**
   * Checks that the group runs with the session limit that it had before. The limit is stored
   * durably if there is none yet, or if the node has never received an entry. Call this before any
   * command is applied.
   *
   * @param sessionsMax the value of {@link StateMachine#sessionsMax}
   * @throws IllegalStateException if another limit is stored; nothing is changed
   * @throws SnapshotStorageException if the limit cannot be read or written
   */
  public void requireSessions(int sessionsMax) {
    StoredSessions.require(snapshots.file(StoredSessions.FILE), restored(), sessionsMax);
  }

  /**
   * Closes the snapshot store. Snapshots that are being written, restored or received fail and
   * cannot modify any more files.
   */
  public void closeSnapshots() {
    snapshots.close();
  }

  private void changed() {
    Runnable callback = listener;
    if (callback != null) {
      callback.run();
    }
  }

  @Override
  public void listen(Runnable changed) {
    listener = changed;
    changed.run();
  }

  @Override
  public long persistedUpTo() {
    return log.persistedUpTo();
  }

  @Override
  public boolean hasFailed() {
    return log.failure().isPresent();
  }

  @Override
  public void hardState(long write, HardState state) {
    log.hardState(write, state);
  }

  /**
   * Appends a batch. The write may use the log's reserved disk space, because the consensus core
   * has already accepted the batch and cannot undo that.
   */
  @Override
  public void append(long write, EntryBatch batch) {
    log.append(write, batch, Room.RESERVE);
  }

  /**
   * Hints that the entries up to {@code index} are applied and replicated, so that they can be
   * evicted from the cache.
   */
  @Override
  public void settled(long index) {
    log.settled(index);
  }

  @Override
  public void truncate(long write, long firstIndex) {
    log.truncate(write, firstIndex);
  }

  @Override
  public void installSnapshot(long write, SnapshotMark mark) {
    log.installSnapshot(write, mark);
  }

  @Override
  public void compact(long index) {
    log.compact(index);
  }

  @Override
  public void snapshotTaken(SnapshotMark mark) {
    // Nothing to record: the snapshot store registered the snapshot when it was saved.
  }

  /**
   * Records that the log again contains all committed entries after a possible loss of data, so
   * that this node may vote again.
   */
  @Override
  public void doubtOver(long write) {
    log.doubtOver(write);
  }

  /** Stores the history of node restarts, which nodes compare in order to detect data loss. */
  @Override
  public void starts(long write, Starts starts) {
    log.starts(write, starts);
  }

  @Override
  public void flush() {
    log.flush();
  }

  @Override
  public Entries range(long firstIndex, long lastIndex) {
    int rewrites = log.rewrites();
    EntryRange range = log.range(firstIndex, lastIndex);
    return new Entries() {
      // Log cleaning may have copied the batches elsewhere (a rewrite); if so, read them from
      // there.
      private List<EntryBatch> readOrRetry() {
        try {
          return range.read();
        } catch (EntriesGoneException gone) {
          if (log.rewrites() == rewrites) {
            throw gone;
          }
          return log.read(firstIndex, lastIndex);
        }
      }

      @Override
      public boolean isAtHand() {
        return range.isCached();
      }

      @Override
      public List<EntryBatch> read() throws IOException {
        try {
          return readOrRetry();
        } catch (StorageException e) {
          throw new IOException(e);
        }
      }
    };
  }

  /** Returns whether the log has disk space for new commands. */
  @Override
  public boolean hasRoom() {
    return store.hasRoom();
  }

  @Override
  public void save(SnapshotMark mark, StateMachine.View view) throws IOException {
    try (SnapshotWriter writer = snapshots.write(mark)) {
      view.writeTo(new SnapshotStreams.Writing(writer));
      writer.finish(identity.stamp());
    } catch (StorageException e) {
      throw new IOException(e);
    }
  }

  @Override
  public InputStream open(SnapshotMark mark) throws IOException {
    try {
      return new SnapshotStreams.Reading(snapshots, snapshots.read(mark));
    } catch (StorageException | IllegalArgumentException e) {
      throw new IOException(e);
    }
  }

  @Override
  public Outgoing outgoing(long minimumIndex) throws IOException {
    SnapshotMark latest = snapshots.latest().filter(snapshots::isVerified).orElse(null);
    if (latest == null || latest.index() < minimumIndex) {
      throw new IOException(
          "no snapshot covers entry %d (latest: %s)".formatted(minimumIndex, latest));
    }
    try {
      if (latest.equals(sent)) {
        sent = null;
        snapshots.verify(latest);
      }
      SnapshotReader reader = snapshots.read(latest);
      return new Outgoing(
          latest, new SnapshotStreams.FileBytes(reader, reader.fileBytes(), () -> sent = latest));
    } catch (StorageException | IllegalArgumentException e) {
      throw new IOException(e);
    }
  }

  @Override
  public void checkpoint(SnapshotMark mark, long keptIndex) throws IOException {
    snapshots.checkpoint(mark, keptIndex);
  }

  @Override
  public long identity() {
    return identity.stamp();
  }

  @Override
  public void saveIdentity(long stamp) throws IOException {
    identity.save(stamp);
  }

  @Override
  public boolean inherits(long stamp, long index) {
    return identity.inherits(stamp, index);
  }

  /** Protects a received snapshot from deletion; returns whether the snapshot is still stored. */
  @Override
  public boolean keep(SnapshotMark mark) {
    return snapshots.keep(mark);
  }

  @Override
  public SnapshotSink incoming(Message.InstallSnapshot install) {
    return new SnapshotStreams.Incoming(snapshots, install.mark());
  }
}
