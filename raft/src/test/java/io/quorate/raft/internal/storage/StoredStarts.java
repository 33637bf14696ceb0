package io.quorate.raft.internal.storage;

import io.quorate.core.wal.FileSystemDisk;
import io.quorate.raft.core.Starts;
import java.io.IOException;
import java.nio.file.Path;

/** Reads a node's start history from its data directory, even while the node is running. */
public final class StoredStarts {
  private StoredStarts() {}

  /** Returns the start history of a group, or {@link Starts#NONE} if none is stored. */
  public static Starts in(Path server, int group) throws IOException {
    Starts found = new StartsFile(new FileSystemDisk(server.resolve("log")), group).read();
    return found == null ? Starts.NONE : found;
  }
}
