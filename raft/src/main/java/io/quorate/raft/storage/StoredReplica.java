package io.quorate.raft.storage;

import io.quorate.core.wal.Room;
import io.quorate.raft.StateMachine;
import io.quorate.raft.core.HardState;
import io.quorate.raft.core.Message;
import io.quorate.raft.core.Restored;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.log.EntryBatch;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.replica.ReplicaStore;
import io.quorate.raft.replica.SnapshotVault;
import io.quorate.raft.transport.SnapshotBytes;
import io.quorate.raft.transport.SnapshotSink;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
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
  private final SmallFile identityFile;
  private final long identity;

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
    identityFile = snapshots.file("identity");
    try {
      long found = identityFile.read().map(ByteBuffer::getLong).orElse(IdentityStamp.ABSENT);
      if (found == IdentityStamp.ABSENT && !store.groups().contains(group)) {
        found = snapshots.latest().map(StoredReplica::identityOfBackup).orElse(IdentityStamp.NONE);
        saveIdentity(found);
      }
      log = store.open(group, beginning, snapshots, this::changed);
      // A log with entries but no identity file was written by an older release.
      boolean predatesIdentities =
          found == IdentityStamp.ABSENT && log.restored().log().lastIndex() > 0;
      identity = predatesIdentities ? IdentityStamp.NONE | IdentityStamp.MIXED : found;
    } catch (IOException e) {
      throw new SnapshotStorageException(identityFile.disk().describe(), "access the identity", e);
    }
    if (log.hardStateInDoubt()) {
      throw new VoteLostException(group);
    }
  }

  /**
   * Derives the group's identity from the header of a backup snapshot, so that all nodes that are
   * restored from the same backup get the same identity without communicating.
   */
  private static long identityOfBackup(SnapshotMark backup) {
    var digest = SnapshotStore.sha256();
    digest.update(SnapshotFile.header(backup, SnapshotStore.CHUNK_BYTES));
    return IdentityStamp.finalized(
        IdentityStamp.create(ByteBuffer.wrap(digest.digest()).getLong()));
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

  /** The state from which the group starts. */
  public Restored restored() {
    return log.restored();
  }

  /**
   * Closes the snapshot store. Snapshots that are being written or received fail and cannot modify
   * any more files.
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
      view.writeTo(new SnapshotOutputStream(writer));
      writer.finish();
    } catch (StorageException e) {
      throw new IOException(e);
    }
  }

  @Override
  public InputStream open(SnapshotMark mark) throws IOException {
    try {
      return new SnapshotInputStream(snapshots.read(mark));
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
      return new Outgoing(latest, new FileBytes(reader, reader.fileBytes(), () -> sent = latest));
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
    return identity;
  }

  @Override
  public void saveIdentity(long stamp) throws IOException {
    identityFile.write(ByteBuffer.allocate(Long.BYTES).putLong(0, stamp));
  }

  /** Protects a received snapshot from deletion; returns whether the snapshot is still stored. */
  @Override
  public boolean keep(SnapshotMark mark) {
    return snapshots.keep(mark);
  }

  @Override
  public SnapshotSink incoming(Message.InstallSnapshot install) {
    return new Incoming(snapshots, install.mark());
  }

  /** The stream into which the state machine serializes a snapshot. */
  private static final class SnapshotOutputStream extends OutputStream {
    private final SnapshotWriter writer;

    SnapshotOutputStream(SnapshotWriter writer) {
      this.writer = writer;
    }

    @Override
    public void write(int one) {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      writer.write(ByteBuffer.wrap(bytes, offset, length));
    }
  }

  /**
   * Reads a snapshot's contents. Verifies the checksum of each chunk, and the digest of the whole
   * snapshot before it reports the end of the stream.
   */
  private static final class SnapshotInputStream extends InputStream {
    private final SnapshotReader reader;
    private @Nullable ByteBuffer chunk = ByteBuffer.allocate(0);

    SnapshotInputStream(SnapshotReader reader) {
      this.reader = reader;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        while (chunk != null && !chunk.hasRemaining()) {
          chunk = reader.nextChunk();
        }
      } catch (StorageException e) {
        throw new IOException(e);
      }
      if (chunk == null) {
        return -1;
      }
      int taken = Math.min(length, chunk.remaining());
      chunk.get(target, offset, taken);
      return taken;
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  /** The raw bytes of a snapshot file, for sending to another node. */
  private record FileBytes(SnapshotReader reader, long size, Runnable onEnd)
      implements SnapshotBytes {
    @Override
    public int read(ByteBuffer target, long offset) throws IOException {
      try {
        int read = reader.readFile(target, offset);
        if (offset + read >= size) {
          onEnd.run();
        }
        return read;
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() {
      reader.close();
    }
  }

  /** Stores a snapshot that another node is sending. The file is opened on first use. */
  private static final class Incoming implements SnapshotSink {
    private final SnapshotStore snapshots;
    private final SnapshotMark mark;
    private @Nullable SnapshotReceiver receiver;

    Incoming(SnapshotStore snapshots, SnapshotMark mark) {
      this.snapshots = snapshots;
      this.mark = mark;
    }

    private SnapshotReceiver receiver() {
      if (receiver == null) {
        receiver = snapshots.receive(mark);
      }
      return receiver;
    }

    @Override
    public long resumeAt() throws IOException {
      try {
        return receiver().wanted();
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void write(ByteBuffer bytes, long offset) throws IOException {
      try {
        receiver().accept(offset, bytes);
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void complete() throws IOException {
      try {
        receiver().finish();
      } catch (StorageException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void abort() {
      if (receiver != null) {
        receiver.close();
      }
    }
  }
}
