package io.quorate.twopc;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.postgresql.ds.PGSimpleDataSource;

/** A database server that is installed on this machine, on loopback. */
final class InstalledServer implements AutoCloseable {
  final String url;
  private final ChildProcess process;

  private InstalledServer(String url, Path directory, Command command) throws Exception {
    this.url = url;
    process = command.redirectTo(directory.resolve("output")).start();
    process.awaitReady(
        () -> {
          DriverManager.getConnection(url).close();
          return true;
        });
  }

  static InstalledServer mariaDb(Path directory) throws Exception {
    int port = Ports.reserve();
    return new InstalledServer(
        "jdbc:mariadb://127.0.0.1:" + port + "/bank?user=root&sslMode=disable",
        directory,
        Installed.command(
            "mariadbd",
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
    return new InstalledServer(
        "jdbc:postgresql://127.0.0.1:" + port + "/bank?user=postgres&prepareThreshold=0",
        directory,
        Installed.command("pgbouncer", file));
  }

  @Override
  public void close() {
    process.close();
  }
}
