package io.quorate.raftsim.soak;

import io.quorate.raftsim.soak.SoakConfig.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Command line tool for a soak test with real processes. Exit code 0: the history is linearizable,
 * the nodes have converged and no acknowledged write is lost; 1: an error was found; 2: wrong
 * usage; 3: the test could not be run.
 */
public final class Soak {
  private static final String USAGE =
      "[--seconds N] [--seed S] [--keep DIR] [--clients N] [--nodes 3|5]"
          + " [--network auto|namespaces|proxies]";

  private long seconds = 60;
  private long seed = new SecureRandom().nextInt(1_000_000);
  private int clients = 8;
  private int nodes = 3;
  private Network network = Network.AUTO;
  private @Nullable Path keep;

  private Soak() {}

  /** See {@code ./quorate --help}. */
  public static void main(String[] arguments) throws InterruptedException {
    Soak command = new Soak();
    try {
      command.read(List.of(arguments));
      System.exit(command.run());
    } catch (IllegalArgumentException e) {
      System.err.println("soak raft: " + e.getMessage() + "; usage: " + USAGE);
      System.exit(2);
    } catch (IOException | UncheckedIOException e) {
      System.err.println("soak raft: " + e);
      System.exit(3);
    }
  }

  private void read(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i += 2) {
      String option = arguments.get(i);
      if (i + 1 == arguments.size()) {
        throw new IllegalArgumentException(option + ": no value (expected: one)");
      }
      String value = arguments.get(i + 1);
      try {
        read(option, value);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "%s: %s (expected: a whole number)".formatted(option, value), e);
      }
    }
  }

  private void read(String option, String value) {
    switch (option) {
      case "--seconds" -> seconds = Long.parseLong(value);
      case "--seed" -> seed = Long.parseLong(value);
      case "--keep" -> keep = Path.of(value);
      case "--clients" -> clients = Integer.parseInt(value);
      case "--nodes" -> nodes = Integer.parseInt(value);
      case "--network" -> network = network(value);
      default -> throw new IllegalArgumentException(option + ": unknown");
    }
  }

  private static Network network(String value) {
    for (Network each : Network.values()) {
      if (each.name().toLowerCase(Locale.ROOT).equals(value)) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "--network: %s (expected: auto, namespaces or proxies)".formatted(value));
  }

  private int run() throws IOException, InterruptedException {
    SoakConfig config =
        SoakConfig.of(seed, directory())
            .nodes(nodes)
            .clients(clients)
            .network(network)
            .lasts(Duration.ofSeconds(seconds));
    System.out.printf(
        "seed %d: %d nodes, %d clients, %d s; files in %s%n",
        seed, nodes, clients, seconds, config.directory());
    SoakReport report = SoakRun.of(config, Soak::line).run();
    System.out.println(report.words());
    if (report.isSound() && keep == null) {
      forgetNodes(config.directory());
    }
    return report.isSound() ? 0 : 1;
  }

  private static void line(String words) {
    System.out.append(words).append(System.lineSeparator());
  }

  /** Creates the directory for the files of this soak. */
  private Path directory() throws IOException {
    if (keep != null) {
      if (Files.exists(keep.resolve("node-1"))) {
        throw new IllegalArgumentException(
            "--keep: %s holds the files of another soak (expected: a new directory)"
                .formatted(keep));
      }
      return keep.toAbsolutePath();
    }
    String root = System.getProperty("quorate.root");
    Path parent =
        root == null
            ? Path.of(System.getProperty("java.io.tmpdir"))
            : Path.of(root, "testing", "raft-sim", "target", "soak");
    Files.createDirectories(parent);
    return Files.createTempDirectory(parent, "seed-" + seed + "-");
  }

  /** Deletes the nodes' data after a successful end; logs and history are kept. */
  private static void forgetNodes(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      for (Path each : all.toList()) {
        if (each.getFileName().toString().matches("node-\\d+")) {
          Trees.delete(each);
        }
      }
    }
  }
}
