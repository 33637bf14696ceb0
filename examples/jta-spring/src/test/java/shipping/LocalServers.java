package shipping;

import java.nio.file.Files;
import java.nio.file.Path;

/** Runs an empty database and a broker for the packaged application, until Ctrl+C stops them. */
final class LocalServers {
  private static final int DATABASE_PORT = 15432;
  private static final int BROKER_PORT = 61616;

  private LocalServers() {}

  public static void main(String[] args) throws Exception {
    Path journal = Files.createTempDirectory(Path.of("target"), "broker");
    try (var servers = new Servers(journal, DATABASE_PORT)) {
      servers.listen("shop", BROKER_PORT);
      System.out.printf("ready: PostgreSQL on %d, Artemis on %d%n", DATABASE_PORT, BROKER_PORT);
      Thread.currentThread().join();
    }
  }
}
