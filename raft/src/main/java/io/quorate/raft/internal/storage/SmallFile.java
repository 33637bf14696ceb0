package io.quorate.raft.internal.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import io.quorate.raft.storage.StoreFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that is replaced atomically. It has two copies of {@code version 1 | length 4 | content |
 * padding | CRC32C 4}, in separate blocks.
 *
 * <p>The files {@code identity}, {@code fork}, {@code checkpoint} and {@code sessions} have this
 * format. If both copies are corrupt, the node does not start.
 */
record SmallFile(Disk disk, String name) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
  private static final byte VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;
  private static final int BLOCK_BYTES = 4096;
  private static final int HEADER_BYTES = 1 + Integer.BYTES;

  /**
   * Returns the content; empty if the file is missing. Repairs a corrupt or outdated copy, and
   * fails if both are corrupt.
   */
  Optional<ByteBuffer> read() throws IOException {
    if (!disk.list().contains(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.openForReading(name)) {
      ByteBuffer all = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
      file.read(all, 0);
      int half = all.capacity() / 2;
      int end = half - Integer.BYTES;
      for (ByteBuffer copy : List.of(all.slice(0, half), all.slice(half, half))) {
        if (end < HEADER_BYTES || copy.getInt(end) != SnapshotFile.crc(copy.slice(0, end))) {
          LOG.warn("raft.snapshot.damaged file={} cause=checksum", name);
        } else if (copy.get(0) != VERSION) {
          throw new StoreFormatException(
              disk.describe(), name + ": version", copy.get(0), "<= " + VERSION);
        } else {
          if (!all.slice(0, half).equals(all.slice(half, half))) {
            writeCopies(copy);
          }
          return Optional.of(copy.slice(HEADER_BYTES, copy.getInt(1)));
        }
      }
      throw new IOException(
          name
              + ": both copies are corrupt; restore an intact file, or start with an"
              + " empty directory");
    }
  }

  private static ByteBuffer encode(ByteBuffer content) {
    int blocks = Math.ceilDiv(HEADER_BYTES + content.remaining() + Integer.BYTES, BLOCK_BYTES);
    ByteBuffer copy = ByteBuffer.allocate(blocks * BLOCK_BYTES);
    int end = copy.capacity() - Integer.BYTES;
    copy.put(VERSION).putInt(content.remaining()).put(content);
    return copy.putInt(end, SnapshotFile.crc(copy.slice(0, end))).clear();
  }

  /**
   * Replaces the content with one of the same length. Unlike {@link #write}, it needs no free
   * space.
   */
  void overwrite(ByteBuffer content) throws IOException {
    writeCopies(encode(content));
  }

  /** One copy is durable before the other is touched, so equal copies prove durability. */
  private void writeCopies(ByteBuffer copy) throws IOException {
    try (DiskFile file = disk.open(name)) {
      // A kill or a failed fsync can leave the second copy in the page cache alone.
      ByteBuffer second = ByteBuffer.allocate(copy.remaining());
      file.read(second, copy.remaining());
      file.write(second.flip(), copy.remaining());
      file.force();
      for (int offset : new int[] {0, copy.remaining()}) {
        file.write(copy.duplicate(), offset);
        file.force();
      }
    }
  }

  /** Creates the file or replaces its content; durable on return. One thread at a time. */
  void write(ByteBuffer content) throws IOException {
    ByteBuffer copy = encode(content);
    String temporary = name + ".tmp";
    if (disk.list().contains(temporary)) {
      disk.delete(temporary);
    }
    try (DiskFile file = disk.create(temporary)) {
      file.write(copy.duplicate(), 0);
      file.write(copy, copy.remaining());
      file.force();
    }
    disk.rename(temporary, name);
    disk.syncDirectory();
  }
}
