package io.quorate.raft.internal.storage;

import io.quorate.core.wal.DiskFile;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Writes a snapshot piece by piece. It becomes available, complete and durable, when {@link
 * #finish} returns; closing the writer before that discards it. Not thread-safe; memory: one chunk.
 */
final class SnapshotWriter implements AutoCloseable {
  private final SnapshotStore store;
  private final SnapshotMark mark;
  private final String name;
  private final DiskFile file;
  private final ByteBuffer chunk;
  private final MessageDigest digest = SnapshotStore.sha256();
  private long position;
  private long length;
  private boolean ended;

  SnapshotWriter(SnapshotStore store, SnapshotMark mark, String name, DiskFile file, int chunkBytes)
      throws IOException {
    this.store = store;
    this.mark = mark;
    this.name = name;
    this.file = file;
    chunk = ByteBuffer.allocate(SnapshotFile.CHUNK_HEADER_BYTES + chunkBytes);
    chunk.position(SnapshotFile.CHUNK_HEADER_BYTES);
    put(SnapshotFile.header(mark, chunkBytes));
  }

  /**
   * Appends the remaining bytes of {@code bytes}.
   *
   * @throws IllegalStateException if it is finished or closed
   * @throws SnapshotStorageException if the disk cannot be written; close this writer
   */
  public void write(ByteBuffer bytes) {
    requireOpen();
    try {
      store.requireOpen();
      while (bytes.hasRemaining()) {
        int part = Math.min(bytes.remaining(), chunk.remaining());
        chunk.put(bytes.slice(bytes.position(), part));
        bytes.position(bytes.position() + part);
        if (!chunk.hasRemaining()) {
          putChunk();
        }
      }
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "write at " + position, e);
    }
  }

  private void putChunk() throws IOException {
    int bytes = chunk.position() - SnapshotFile.CHUNK_HEADER_BYTES;
    if (bytes > 0) {
      ByteBuffer contents = chunk.slice(SnapshotFile.CHUNK_HEADER_BYTES, bytes);
      int crc = SnapshotFile.crc(contents);
      digest.update(contents);
      length += bytes;
      put(chunk.putInt(0, bytes).putInt(4, crc).flip());
      chunk.clear().position(SnapshotFile.CHUNK_HEADER_BYTES);
    }
  }

  private void put(ByteBuffer bytes) throws IOException {
    int length = bytes.remaining();
    file.write(bytes, position);
    position += length;
  }

  /**
   * Makes the snapshot durable and adds it to the store as the newest one.
   *
   * @throws IllegalStateException if it is finished or closed
   * @throws SnapshotStorageException if the disk cannot be written; the snapshot was not stored
   */
  public void finish() {
    finish(IdentityStamp.ABSENT);
  }

  /** Finishes a snapshot that names its group, if that identity is final. */
  void finish(long identity) {
    requireOpen();
    ended = true;
    try (file) {
      putChunk();
      byte[] sha = digest.digest();
      put(SnapshotFile.footer(length, sha));
      if (IdentityStamp.isFinal(identity)) {
        put(SnapshotFile.trailer(identity, sha));
      }
      file.force();
      store.publish(name, mark);
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "finish", e);
    }
  }

  private void requireOpen() {
    if (ended) {
      throw new IllegalStateException("the snapshot is already finished or closed");
    }
  }

  /** Discards the snapshot, unless it is finished. */
  @Override
  public void close() {
    if (!ended) {
      ended = true;
      store.discard(name, file);
    }
  }
}
