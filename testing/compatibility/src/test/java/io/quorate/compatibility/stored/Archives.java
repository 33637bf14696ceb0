package io.quorate.compatibility.stored;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Packs and unpacks directories, whose log segments consist mostly of zeros. */
final class Archives {
  private Archives() {}

  /** Packs a directory, without the lock files, which name the machine. */
  static void pack(Path directory, Path archive) throws IOException {
    try (var zip = new ZipOutputStream(Files.newOutputStream(archive));
        Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).sorted().toList()) {
        if (Files.isDirectory(path)) {
          zip.putNextEntry(new ZipEntry(directory.relativize(path) + "/"));
        } else if (!path.endsWith("owner.lock")) {
          zip.putNextEntry(new ZipEntry(directory.relativize(path).toString()));
          Files.copy(path, zip);
        }
      }
    }
  }

  static void unpack(Path archive, Path directory) throws IOException {
    try (var zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        Path path = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(path);
        } else {
          Files.copy(zip.getInputStream(entry), path);
        }
      }
    }
  }
}
