package io.quorate.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The installed MariaDB server, empty and without passwords, on loopback. The caller provides the
 * JDBC driver.
 */
public final class MariaDb implements AutoCloseable {
  private static final String PROGRAM = "mariadbd";

  private final ProcessGroup processes = ProcessGroup.guarded();
  private final int port = Ports.reserve();

  private MariaDb() {}

  /** Returns whether the server is installed. */
  public static boolean isInstalled() {
    return Installed.find(PROGRAM).isPresent();
  }

  /**
   * Starts a server, and waits until it accepts connections.
   *
   * @param directory for its data; emptied first. The log is beside it
   */
  public static MariaDb start(Path directory) throws IOException, InterruptedException {
    MariaDb server = new MariaDb();
    Command command =
        Installed.command(
                PROGRAM,
                "--no-defaults",
                "--datadir=" + WorkDirectory.emptied(directory),
                "--socket=socket",
                "--skip-grant-tables",
                "--user=" + System.getProperty("user.name"),
                "--bind-address=127.0.0.1",
                "--port=" + server.port)
            .redirectTo(Path.of(directory + ".log"));
    server.processes.start(command).awaitReady(server::responds);
    return server;
  }

  private boolean responds() throws SQLException {
    try (Connection connection = DriverManager.getConnection(url("", port), "root", "")) {
      return connection.isValid(1);
    }
  }

  /** Returns its port. */
  public int port() {
    return port;
  }

  /** Returns the URL of a database, without a user, at the server's port or that of a proxy. */
  public static String url(String database, int port) {
    return "jdbc:mariadb://127.0.0.1:%d/%s?sslMode=disable".formatted(port, database);
  }

  /** Creates a database, and returns its URL including the user. */
  public String create(String database) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url("", port), "root", "");
        Statement statement = connection.createStatement()) {
      statement.execute("create database " + database);
    }
    return url(database, port) + "&user=root";
  }

  @Override
  public void close() {
    processes.close();
  }
}
