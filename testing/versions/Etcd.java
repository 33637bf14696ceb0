import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/** The installed etcd, started at its first use. Clients retry until it listens. */
final class Etcd implements AutoCloseable {
  private final Path directory;
  private Process process;
  private String url;

  Etcd(Path directory) {
    this.directory = directory;
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  String url() throws IOException {
    if (process == null) {
      url = "http://127.0.0.1:" + freePort();
      ProcessBuilder etcd =
          new ProcessBuilder(
              "etcd",
              "--data-dir=" + directory.resolve("etcd-data"),
              "--listen-client-urls=" + url,
              "--advertise-client-urls=" + url,
              "--listen-peer-urls=http://127.0.0.1:" + freePort());
      etcd.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
      process =
          etcd.redirectErrorStream(true)
              .redirectOutput(directory.resolve("etcd.log").toFile())
              .start();
      // Also when the script stops an application that hangs.
      Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }
    return url;
  }

  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
