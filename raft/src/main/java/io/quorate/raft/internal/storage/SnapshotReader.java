package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.internal.IdentityStamp;
import io.quorate.raft.log.SnapshotMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot: its contents, to restore the state machine, or its file, to send it. It stays
 * readable after the store has deleted it in favour of newer ones. Not thread-safe; memory: one
 * chunk.
 */
final class SnapshotReader implements AutoCloseable {
  private final String name;
  private final DiskFile file;
  private final SnapshotFile.Header header;
  private final MessageDigest digest = SnapshotStore.sha256();
  private byte[] chunk = new byte[0];
  private long position;
  private long length;
  private boolean ended;
  private byte[] sha = new byte[0];

  /** Opens a snapshot in any directory. */
  static SnapshotReader open(Disk disk, String name) throws IOException {
    DiskFile file = disk.openForReading(name);
    try {
      return new SnapshotReader(disk.describe() + "/" + name, file);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Reads the header and takes ownership of the file. */
  SnapshotReader(String name, DiskFile file) throws IOException {
    this.name = name;
    this.file = file;
    ByteBuffer fixed = readFully(SnapshotFile.FIXED_BYTES, 0);
    header = SnapshotFile.header(name, readFully(SnapshotFile.headerBytes(name, fixed), 0));
    position = header.bytes();
  }

  /** The snapshot's metadata. */
  public SnapshotMark mark() {
    return header.mark();
  }

  /**
   * The next chunk of the contents; null after the last one, when the checksum of the whole has
   * been verified.
   *
   * @return a buffer that is valid until the next call
   * @throws io.quorate.raft.storage.SnapshotDamagedException if the snapshot is corrupt; discard
   *     what was read from earlier chunks
   * @throws SnapshotStorageException if the disk cannot be read
   */
  public @Nullable ByteBuffer nextChunk() {
    try {
      return ended ? null : readChunk();
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "read at " + position, e);
    }
  }

  private @Nullable ByteBuffer readChunk() throws IOException {
    ByteBuffer head = readFully(SnapshotFile.CHUNK_HEADER_BYTES, position);
    int bytes = head.getInt();
    if (bytes == 0) {
      ByteBuffer footer = readFully(SnapshotFile.FOOTER_BYTES, position);
      sha = digest.digest();
      SnapshotFile.requireFooter(name, footer, length, sha);
      position += SnapshotFile.FOOTER_BYTES;
      ended = true;
      return null;
    }
    boolean valid = bytes > 0 && bytes <= header.chunkBytes();
    SnapshotFile.require(name, "chunk length", bytes, valid, "1.." + header.chunkBytes());
    ByteBuffer contents = readFully(bytes, position + SnapshotFile.CHUNK_HEADER_BYTES);
    int crc = SnapshotFile.crc(contents);
    SnapshotFile.require(
        name,
        "checksum of the chunk at " + position,
        head.getInt(4),
        head.getInt(4) == crc,
        "" + crc);
    digest.update(contents.duplicate());
    length += bytes;
    position += SnapshotFile.CHUNK_HEADER_BYTES + bytes;
    return contents;
  }

  /** Reads the remaining chunks in order to verify all checksums. */
  void verify() {
    ByteBuffer piece = nextChunk();
    while (piece != null) {
      piece = nextChunk();
    }
  }

  /** Verifies the snapshot, and returns the identity of the group that it names, or else 0. */
  long identity() throws IOException {
    verify();
    ByteBuffer found = ByteBuffer.allocate(SnapshotFile.TRAILER_BYTES);
    file.read(found, position);
    long identity = found.getLong(Integer.BYTES);
    return found.flip().equals(trailer(identity)) ? identity : IdentityStamp.ABSENT;
  }

  /** Returns the trailer with which this verified snapshot names a group. */
  ByteBuffer trailer(long identity) {
    return SnapshotFile.trailer(identity, sha);
  }

  /** The position up to which the checksums have been verified. */
  long verifiedTo() {
    return position;
  }

  /**
   * Reads the raw file, to send it to another node, which verifies it.
   *
   * @param offset in bytes from the start of the file
   * @return how many bytes were read into {@code target}; fewer than remained only at the end
   * @throws SnapshotStorageException if the disk cannot be read
   */
  public int readFile(ByteBuffer target, long offset) {
    try {
      return file.read(target, offset);
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "read at " + offset, e);
    }
  }

  /** The size of the file in bytes. */
  public long fileBytes() {
    try {
      return file.size();
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "get the size", e);
    }
  }

  private ByteBuffer readFully(int bytes, long offset) throws IOException {
    long available = file.size() - offset;
    SnapshotFile.require(name, "bytes at " + offset, available, available >= bytes, ">= " + bytes);
    if (chunk.length < bytes) {
      chunk = new byte[bytes];
    }
    boolean isSmall = bytes <= SnapshotFile.CHUNK_HEADER_BYTES;
    ByteBuffer buffer = isSmall ? ByteBuffer.allocate(bytes) : ByteBuffer.wrap(chunk, 0, bytes);
    file.read(buffer, offset);
    return buffer.flip();
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new SnapshotStorageException(name, "close", e);
    }
  }
}
