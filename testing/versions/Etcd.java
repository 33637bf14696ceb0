import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;

/** The installed etcd, started at its first use. Clients retry until it listens. */
final class Etcd implements AutoCloseable {
  private final Path directory;
  private final boolean isSecured;
  private Process process;
  private String url;

  Etcd(Path directory) {
    this(directory, false);
  }

  private Etcd(Path directory, boolean isSecured) {
    this.directory = directory;
    this.isSecured = isSecured;
  }

  /** Returns another etcd, which requires mutual TLS with {@link #certificate}. */
  Etcd secured() throws IOException {
    Etcd other = new Etcd(Files.createTempDirectory(directory, "tls"), true);
    String command =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd -addext"
            + " subjectAltName=IP:127.0.0.1 -out etcd.crt -keyout etcd.key";
    new ProcessBuilder(command.split(" "))
        .directory(other.directory.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .onExit()
        .join();
    return other;
  }

  Path certificate() {
    return directory.resolve("etcd.crt");
  }

  Path key() {
    return directory.resolve("etcd.key");
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  String url() throws IOException {
    if (process == null) {
      url = (isSecured ? "https" : "http") + "://127.0.0.1:" + freePort();
      ProcessBuilder etcd =
          new ProcessBuilder(
              "etcd",
              "--data-dir=" + directory.resolve("etcd-data"),
              "--listen-client-urls=" + url,
              "--advertise-client-urls=" + url,
              "--listen-peer-urls=http://127.0.0.1:" + freePort());
      if (isSecured) {
        Collections.addAll(
            etcd.command(),
            "--cert-file=" + certificate(),
            "--key-file=" + key(),
            "--trusted-ca-file=" + certificate(),
            "--client-cert-auth");
      }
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
