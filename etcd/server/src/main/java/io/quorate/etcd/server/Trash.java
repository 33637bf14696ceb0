package io.quorate.etcd.server;

import io.quorate.core.internal.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates and deletes temporary directories.
 *
 * @hidden
 */
@Internal
public final class Trash {
  private Trash() {}

  /** Creates a temporary directory. */
  public static Path directory() throws IOException {
    return Files.createTempDirectory("quorate-etcd-");
  }

  /** Deletes a directory recursively, if it exists. */
  public static void delete(Path directory) {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      List<Path> inner = all.sorted(Comparator.reverseOrder()).toList();
      for (Path each : inner) {
        Files.deleteIfExists(each);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
