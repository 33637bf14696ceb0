package io.quorate.twopc;

import io.quorate.harness.Containers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.testcontainers.mariadb.MariaDBContainer;

/** The MariaDB of an image, which the system property {@code quorate.image.mariadb} can name. */
@Tag("containers")
final class MariaDbImageTest extends InnoDbBranches {
  private static MariaDBContainer mariaDb;

  @BeforeAll
  static void start() {
    mariaDb = new MariaDBContainer(Containers.image("mariadb"));
    // The driver insists on TLS by default, older images have none: they would never seem ready.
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
