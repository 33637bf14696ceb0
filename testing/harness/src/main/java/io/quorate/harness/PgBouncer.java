package io.quorate.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.Locale;
import org.postgresql.ds.PGSimpleDataSource;

/** The installed PgBouncer in transaction mode, on loopback. */
public final class PgBouncer implements AutoCloseable {
  private static final String PROGRAM = "pgbouncer";

  private final ProcessGroup processes = ProcessGroup.guarded();
  private final int port;
  private final String url;

  private PgBouncer(int port, String url, Path directory, Command command)
      throws IOException, InterruptedException {
    this.port = port;
    this.url = url;
    ChildProcess process = processes.start(command.redirectTo(directory.resolve("pgbouncer.log")));
    process.awaitReady(() -> {
      DriverManager.getConnection(url).close();
      return true;
    });
  }

  /** Returns whether PgBouncer is installed. */
  public static boolean isInstalled() {
    return Installed.find(PROGRAM).isPresent();
  }

  /**
   * Starts a pooler for one database, and waits until it accepts connections.
   *
   * @param directory for its configuration and its log
   * @param sessions the number of server connections, which all clients share
   */
  public static PgBouncer start(Path directory, PGSimpleDataSource database, int sessions)
      throws IOException, InterruptedException {
    int port = Ports.reserve();
    Path file =
        Files.writeString(
            directory.resolve("pgbouncer.ini"),
            String.format(
                Locale.ROOT,
                """
                [databases]
                %s = host=127.0.0.1 port=%d user=postgres
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                default_pool_size = %d
                ignore_startup_parameters = extra_float_digits
                %s
                """,
                database.getDatabaseName(),
                database.getPortNumbers()[0],
                port,
                sessions,
                System.getProperty("user.name").equals("root") ? "user = nobody" : ""));
    return new PgBouncer(
        port,
        String.format(
            Locale.ROOT,
            "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres&prepareThreshold=0",
            port,
            database.getDatabaseName()),
        directory,
        Installed.command(PROGRAM, file));
  }

  /** Returns its port. */
  public int port() {
    return port;
  }

  /** Returns the JDBC URL of the database, with server-side prepared statements turned off. */
  public String url() {
    return url;
  }

  @Override
  public void close() {
    processes.close();
  }
}
