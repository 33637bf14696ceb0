package io.quorate.raft.internal.storage;

import io.quorate.core.wal.FileSystemDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Reads and replaces the identity stamp in a group's snapshot directory. */
public final class IdentityFile {
  private IdentityFile() {}

  public static long read(Path snapshots) throws IOException {
    return in(snapshots).read().orElseThrow().getLong();
  }

  public static void write(Path snapshots, long stamp) throws IOException {
    in(snapshots).write(ByteBuffer.allocate(Long.BYTES).putLong(0, stamp));
  }

  private static SmallFile in(Path snapshots) {
    return new SmallFile(new FileSystemDisk(snapshots), "identity");
  }
}
