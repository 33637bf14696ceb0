package io.quorate.twopc;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.postgresql.ds.PGSimpleDataSource;

/** The installed PgBouncer, on loopback. */
final class PgBouncer implements AutoCloseable {
  final String url;
  private final ChildProcess process;

  private PgBouncer(String url, Path directory, Command command) throws Exception {
    this.url = url;
    process = command.redirectTo(directory.resolve("output")).start();
    process.awaitReady(
        () -> {
          DriverManager.getConnection(url).close();
          return true;
        });
  }

  /** Transaction pooling with a single session, which all clients therefore share. */
  static PgBouncer start(Path directory, PGSimpleDataSource database) throws Exception {
    int port = Ports.reserve();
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
    return new PgBouncer(
        "jdbc:postgresql://127.0.0.1:" + port + "/bank?user=postgres&prepareThreshold=0",
        directory,
        Installed.command("pgbouncer", file));
  }

  @Override
  public void close() {
    process.close();
  }
}
