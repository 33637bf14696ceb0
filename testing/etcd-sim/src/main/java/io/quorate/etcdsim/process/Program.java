package io.quorate.etcdsim.process;

import io.quorate.etcd.process.EtcdProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A program that is an etcd node, and takes etcd's flags.
 *
 * @param command without the flags
 */
public record Program(List<String> command) {

  /** Ours, on this process's class path. */
  public static Program quorate() {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return new Program(
        List.of(
            java,
            "-Dslf4j.internal.verbosity=ERROR",
            "-cp",
            System.getProperty("java.class.path"),
            EtcdProcess.class.getName()));
  }

  /** The one that is installed here; empty if none is. */
  public static Optional<Program> installed() {
    return find("etcd").map(path -> new Program(List.of(path.toString())));
  }

  /** A program on the PATH. */
  public static Optional<Path> find(String name) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst();
  }
}
