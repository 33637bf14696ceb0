package tickets;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A temporary MySQL server on loopback, whose root user has no password. */
record MySqlServer(Process process, String url) implements AutoCloseable {
  static MySqlServer start(Path directory) throws IOException, InterruptedException {
    Path log = directory.resolve("log");
    if (launch(directory, "--initialize-insecure").waitFor() != 0) {
      throw new IOException("MySQL could not create its data directory: " + Files.readString(log));
    }
    // MySQL cannot choose its own port, and another process may take the chosen one first.
    do {
      int port = freePort();
      Process process = launch(directory, "--port=" + port);
      await()
          .atMost(Duration.ofMinutes(5))
          .until(
              () -> !process.isAlive() || Files.readString(log).contains("ready for connections"));
      if (process.isAlive()) {
        return new MySqlServer(process, "jdbc:mysql://127.0.0.1:" + port);
      }
    } while (Files.readString(log).contains("Bind on TCP/IP port: Address already in use"));
    throw new IOException("MySQL did not start: " + Files.readString(log));
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static Process launch(Path directory, String option) throws IOException {
    Process process =
        new ProcessBuilder(
                program(),
                "--no-defaults",
                "--datadir=" + directory.resolve("data"),
                "--user=" + System.getProperty("user.name"),
                "--socket=socket",
                "--bind-address=127.0.0.1",
                "--loose-mysqlx=OFF",
                "--performance-schema=OFF",
                option)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  /** Prefers the copy that Quorate's build installs to the PATH, where Debian has MariaDB. */
  private static String program() {
    Path cached = Path.of(System.getProperty("user.home"), ".cache/quorate/mysql/bin/mysqld");
    return System.getenv()
        .getOrDefault("QUORATE_MYSQLD", Files.isExecutable(cached) ? cached.toString() : "mysqld");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
