package io.quorate.core.tx.log.file;

import io.quorate.core.tx.log.LogUnavailableException;
import io.quorate.core.wal.Disk;
import java.io.IOException;
import java.util.UUID;

/** Stores a log's identity in the name of an empty file, which a crash cannot leave incomplete. */
final class IdentityFile {
  private static final String PREFIX = "identity-";

  private IdentityFile() {}

  /** The caller must own the directory. */
  static String readOrCreate(Disk disk) {
    try {
      String name =
          disk.list().stream()
              .filter(file -> file.startsWith(PREFIX))
              .sorted()
              .findFirst()
              .orElse(null);
      if (name == null) {
        name = PREFIX + UUID.randomUUID();
        disk.create(name).close();
      }
      disk.syncDirectory();
      return name.substring(PREFIX.length());
    } catch (IOException failure) {
      throw new LogUnavailableException(
          disk.describe() + ": identity not stored: " + failure, failure);
    }
  }
}
