package io.quorate.demo;

import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The directory for the data and logs of one run.
 *
 * <p>It is not in the temporary directory, which may be a memory-backed file system where fsync
 * never reaches a disk.
 */
record RunFolder(Path path) {

  /**
   * Creates a directory, under {@code demo/target} if the repository root is known. The system's
   * temporary directory is only the fallback, because it may be a tmpfs, where fsync does nothing.
   */
  static RunFolder create(@Nullable String root) throws IOException {
    Path runs =
        root == null
            ? Path.of(System.getProperty("java.io.tmpdir"))
            : Files.createDirectories(Path.of(root, "demo", "target", "runs"));
    RunFolder folder = new RunFolder(Files.createTempDirectory(runs, "quorate-demo-"));
    Files.createDirectories(folder.logs());
    return folder;
  }

  Path logs() {
    return path.resolve("logs");
  }

  Path etcd() {
    return path.resolve("etcd");
  }

  /** Returns the directory in which a process caches the addresses of other services. */
  Path cache(String process) {
    return path.resolve("known").resolve(process);
  }

  Path gateway() {
    return path.resolve("gateway");
  }

  Path postgres() {
    return path.resolve("postgres");
  }

  /** Deletes the directory recursively. */
  void delete() {
    try {
      WorkDirectory.delete(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
