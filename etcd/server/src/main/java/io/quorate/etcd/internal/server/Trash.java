package io.quorate.etcd.internal.server;

import io.quorate.core.internal.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates and deletes temporary directories. */
public final class Trash {
  private Trash() {}

  /** Creates a temporary directory. */
  public static Path directory() throws IOException {
    return Files.createTempDirectory("quorate-etcd-");
  }

  /** Deletes a directory recursively, if it exists. */
  public static void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
