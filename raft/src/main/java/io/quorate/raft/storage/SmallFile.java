package io.quorate.raft.storage;

import io.quorate.core.wal.Disk;
import io.quorate.core.wal.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that is replaced atomically: {@code version 1 | content | CRC32C 4}. Earlier releases
 * ignore it.
 */
record SmallFile(Disk disk, String name) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStore.class);
  private static final byte VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;

  /** Returns the content; empty if the file is missing or corrupt. */
  Optional<ByteBuffer> read() throws IOException {
    if (!disk.list().contains(name)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.openForReading(name)) {
      ByteBuffer all = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
      file.read(all, 0);
      int end = all.capacity() - Integer.BYTES;
      if (end < 1 || all.getInt(end) != SnapshotFile.crc(all.slice(0, end))) {
        LOG.warn("raft.snapshot.damaged file={} cause=checksum", name);
        return Optional.empty();
      }
      if (all.get(0) != VERSION) {
        throw new StoreFormatException(
            disk.describe(), name + ": version", all.get(0), "<= " + VERSION);
      }
      return Optional.of(all.slice(1, end - 1));
    }
  }

  /** Replaces the content; durable on return. One thread at a time. */
  void write(ByteBuffer content) throws IOException {
    ByteBuffer all =
        ByteBuffer.allocate(1 + content.remaining() + Integer.BYTES).put(VERSION).put(content);
    all.putInt(SnapshotFile.crc(all.slice(0, all.position()))).flip();
    String temporary = name + ".tmp";
    if (disk.list().contains(temporary)) {
      disk.delete(temporary);
    }
    try (DiskFile file = disk.create(temporary)) {
      file.write(all, 0);
      file.force();
    }
    disk.rename(temporary, name);
    disk.syncDirectory();
  }
}
