package io.quorate.testkit.containers;

import io.quorate.harness.Containers;
import io.quorate.testkit.barrier.InnoDbBarrier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.testcontainers.mariadb.MariaDBContainer;

/** The barrier tests on MariaDB in a container. */
@Tag("containers")
final class MariaDbImageBarrierTest extends InnoDbBarrier {
  private static MariaDBContainer mariaDb;

  @BeforeAll
  static void start() {
    mariaDb = new MariaDBContainer(Containers.image("mariadb"));
    // The driver requires TLS by default. Older images lack it, and would never pass the readiness
    // check.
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
  protected String url() {
    return "%s&user=%s&password=%s"
        .formatted(mariaDb.getJdbcUrl(), mariaDb.getUsername(), mariaDb.getPassword());
  }
}
