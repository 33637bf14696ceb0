package io.quorate.raft.internal.storage;

import io.quorate.core.wal.DiskFile;
import io.quorate.raft.log.SnapshotMark;
import io.quorate.raft.storage.SnapshotDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Receives the file of another node's snapshot, piece by piece, in order. The received part
 * survives a restart, and the transfer resumes at {@link #wanted}. The snapshot becomes available
 * when {@link #finish} has verified all of it. Not thread-safe; allocates no buffers.
 */
final class SnapshotReceiver implements AutoCloseable {
  private final SnapshotStore store;
  private final SnapshotMark mark;
  private final String name;
  private final DiskFile file;
  private long wanted;
  private boolean ended;

  SnapshotReceiver(
      SnapshotStore store, SnapshotMark mark, String name, DiskFile file, long wanted) {
    this.store = store;
    this.mark = mark;
    this.name = name;
    this.file = file;
    this.wanted = wanted;
  }

  /** The offset of the first missing byte. */
  public long wanted() {
    return wanted;
  }

  /**
   * Writes a piece if it begins at {@link #wanted}; ignores any other.
   *
   * @param offset where in the sender's file it begins
   * @return the offset of the first byte that is now missing
   * @throws IllegalStateException if it is finished or closed
   * @throws SnapshotStorageException if the disk cannot be written; close this receiver
   */
  public long accept(long offset, ByteBuffer bytes) {
    requireOpen();
    if (offset == wanted) {
      int length = bytes.remaining();
      synchronized (store.receiving) {
        try {
          store.requireLatest(this);
          file.write(bytes, offset);
        } catch (IOException e) {
          throw new SnapshotStorageException(name, "write at " + offset, e);
        }
      }
      wanted += length;
    }
    return wanted;
  }

  /**
   * Verifies the received file, makes it durable and adds it to the store as the newest snapshot.
   *
   * @throws IllegalStateException if it is finished or closed
   * @throws SnapshotDamagedException if it is corrupt, or has other metadata than expected; the
   *     file was deleted, receive it again from the start
   * @throws SnapshotStorageException if the disk failed; the snapshot may have been stored
   */
  public void finish() {
    requireOpen();
    synchronized (store.receiving) {
      try {
        store.requireLatest(this);
        store.requireIntact(name, mark);
        ended = true;
        store.publishReceived(name, file, mark);
      } catch (SnapshotDamagedException damaged) {
        ended = true;
        store.discard(name, file);
        throw damaged;
      } catch (IOException e) {
        throw new SnapshotStorageException(name, "finish", e);
      }
    }
  }

  private void requireOpen() {
    if (ended) {
      throw new IllegalStateException("the snapshot is already finished or closed");
    }
  }

  /** Closes the file; the received part is kept, so that the transfer can be resumed. */
  @Override
  public void close() {
    if (!ended) {
      ended = true;
      try {
        file.close();
      } catch (IOException e) {
        throw new SnapshotStorageException(name, "close", e);
      }
    }
  }
}
