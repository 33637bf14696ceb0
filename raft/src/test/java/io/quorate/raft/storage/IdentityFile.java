package io.quorate.raft.storage;

import io.quorate.core.wal.FileSystemDisk;
import java.io.IOException;
import java.nio.file.Path;

/** Reads the identity stamp in a group's snapshot directory. */
public final class IdentityFile {
  private IdentityFile() {}

  public static long read(Path snapshots) throws IOException {
    return new SmallFile(new FileSystemDisk(snapshots), "identity").read().orElseThrow().getLong();
  }
}
