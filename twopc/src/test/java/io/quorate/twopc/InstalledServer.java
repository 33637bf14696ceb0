package io.quorate.twopc;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A server program of this machine, on a free port of loopback. Skips the test if there is none.
 */
final class InstalledServer implements AutoCloseable {
  final String url;
  private final Process process;

  private InstalledServer(String url, Path directory, List<String> command) throws Exception {
    this.url = url;
    Path log = directory.resolve("output");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    for (int attempt = 1; ; attempt++) {
      try {
        DriverManager.getConnection(url).close();
        return;
      } catch (SQLException notYet) {
        if (attempt == 300 || process.waitFor(100, TimeUnit.MILLISECONDS)) {
          close();
          throw new IOException(Files.readString(log), notYet);
        }
      }
    }
  }

  private static String program(String name) {
    Optional<Path> found =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
            .map(folder -> Path.of(folder, name))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(found.isPresent(), name + " is not installed");
    return found.orElseThrow().toString();
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  static InstalledServer mariaDb(Path directory) throws Exception {
    int port = freePort();
    return new InstalledServer(
        "jdbc:mariadb://127.0.0.1:" + port + "/bank?user=root&sslMode=disable",
        directory,
        List.of(
            program("mariadbd"),
            "--no-defaults",
            "--skip-grant-tables",
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--datadir=" + Files.createDirectories(directory.resolve("data/bank")).getParent(),
            "--socket=socket",
            "--user=" + System.getProperty("user.name")));
  }

  /** Transaction pooling with a single session, which all clients therefore share. */
  static InstalledServer pgBouncer(Path directory, PGSimpleDataSource database) throws Exception {
    int port = freePort();
    Path file =
        Files.writeString(
            directory.resolve("pgbouncer.ini"),
            """
            [databases]
            bank = host=127.0.0.1 port=%d dbname=%s user=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = %d
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            default_pool_size = 1
            ignore_startup_parameters = extra_float_digits
            %s
            """
                .formatted(
                    database.getPortNumbers()[0],
                    database.getDatabaseName(),
                    port,
                    System.getProperty("user.name").equals("root") ? "user = nobody" : ""));
    return new InstalledServer(
        "jdbc:postgresql://127.0.0.1:" + port + "/bank?user=postgres&prepareThreshold=0",
        directory,
        List.of(program("pgbouncer"), file.toString()));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
