package io.quorate.twopc;

import io.quorate.harness.Containers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.testcontainers.mariadb.MariaDBContainer;

/**
 * XA branches on MariaDB in a container. The property {@code quorate.image.mariadb} sets the image.
 */
@Tag("containers")
final class MariaDbImageTest extends InnoDbBranches {
  private static MariaDBContainer mariaDb;

  @BeforeAll
  static void start() {
    mariaDb = new MariaDBContainer(Containers.image("mariadb"));
    // Older images have no TLS, so a readiness check that requires it would never succeed.
    mariaDb.withUrlParam("sslMode", "disable");
    mariaDb.start();
  }

  @AfterAll
  static void stop() {
    if (mariaDb != null) {
      mariaDb.stop();
    }
  }

  @Override
  String url() {
    return "%s&user=%s&password=%s"
        .formatted(mariaDb.getJdbcUrl(), mariaDb.getUsername(), mariaDb.getPassword());
  }
}
