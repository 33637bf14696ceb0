package io.quorate.harness;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds programs on this machine: on the {@code PATH}, or in {@code /usr/sbin}. */
public final class Installed {
  private Installed() {}

  /** Returns the program's path, or empty if it is not installed. */
  public static Optional<Path> find(String program) {
    String path = System.getenv().getOrDefault("PATH", "") + File.pathSeparator + "/usr/sbin";
    return Stream.of(path.split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /**
   * Returns a command that runs the program.
   *
   * @throws IOException if it is not installed, so that a test fails instead of being skipped
   */
  public static Command command(String program, Object... arguments) throws IOException {
    Path found =
        find(program)
            .orElseThrow(() ->
                new IOException(program + ": not installed; install it, or add it to the PATH"));
    return Command.of(found, arguments).named(program);
  }

  /** Returns a command that runs a single etcd node, which ignores {@code ETCD_} variables. */
  public static Command etcd(Path data, String clientUrl, int peerPort) throws IOException {
    String peerUrl = "http://127.0.0.1:" + peerPort;
    return command("etcd", "--name=n", "--data-dir=" + data, "--initial-cluster=n=" + peerUrl)
        .with("--listen-client-urls=" + clientUrl, "--advertise-client-urls=" + clientUrl)
        .with("--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl)
        .withoutVariables("ETCD_");
  }
}
