package io.quorate.benchmarks.safety;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import io.quorate.harness.WorkDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/** A MariaDB server, where this machine has one installed. */
final class MariaServer implements AutoCloseable {
  private static final String PROGRAM = "mariadbd";

  private final ChildProcess process;
  private final int port;

  private MariaServer(ChildProcess process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Returns the server's program, if it is installed. */
  static Optional<Path> program() {
    return Installed.find(PROGRAM);
  }

  /**
   * Starts an empty one without passwords, on loopback.
   *
   * @param directory for its data; emptied first
   */
  static MariaServer start(Path program, Path directory, ProcessGroup processes)
      throws IOException, InterruptedException {
    Path data = WorkDirectory.emptied(directory);
    int port = Ports.reserve();
    ChildProcess process =
        processes.start(
            Command.of(
                    program,
                    "--no-defaults",
                    "--datadir=" + data,
                    "--socket=" + data.resolve("socket"),
                    "--skip-grant-tables",
                    "--user=" + System.getProperty("user.name"),
                    "--bind-address=127.0.0.1",
                    "--port=" + port)
                .redirectTo(Path.of(directory + ".log")));
    process.awaitReady(
        () -> {
          try (Connection connection = DriverManager.getConnection(url("", port), "root", "")) {
            return connection.isValid(1);
          }
        });
    return new MariaServer(process, port);
  }

  int port() {
    return port;
  }

  /** An address of a database, by the server's own port or by another that leads there. */
  static String url(String name, int port) {
    return "jdbc:mariadb://127.0.0.1:%d/%s?sslMode=disable".formatted(port, name);
  }

  void create(String name) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url("", port), "root", "");
        Statement statement = connection.createStatement()) {
      statement.execute("create database " + name);
    }
  }

  @Override
  public void close() {
    process.close();
  }
}
