package io.quorate.twopc;

import io.quorate.harness.MariaDb;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The installed MariaDB, or the one that {@code -Dquorate.mariadb.url} names. */
@Tag("integration")
final class MariaDbTest extends MariaDbBranches {
  private static @Nullable MariaDb server;
  private static String url = System.getProperty("quorate.mariadb.url", "");

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    if (url.isEmpty()) {
      server = MariaDb.start(directory.resolve("data"));
      url = server.create("bank");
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
    return url;
  }
}
