package io.quorate.twopc;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The installed MariaDB, or the one that {@code -Dquorate.mariadb.url} names. */
final class MariaDbTest extends MariaDbBranches {
  private static @Nullable InstalledServer server;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    if (System.getProperty("quorate.mariadb.url") == null) {
      server = InstalledServer.mariaDb(directory);
    }
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  String url() {
    return server == null ? System.getProperty("quorate.mariadb.url") : server.url;
  }
}
