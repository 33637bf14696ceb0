package io.quorate.raftsim.internal.tool;

import io.quorate.core.internal.FileTrees;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.raftsim.soak.SoakConfig;
import io.quorate.raftsim.soak.SoakConfig.Network;
import io.quorate.raftsim.soak.SoakReport;
import io.quorate.raftsim.soak.SoakRun;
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
  private final long seconds;
  private final long seed;
  private final int clients;
  private final int nodes;
  private final Network network;
  private final @Nullable Path keep;

  private Soak(List<String> words) {
    Arguments parsed =
        Arguments.parse(
            words,
            List.of("--seconds", "--seed", "--keep", "--clients", "--nodes", "--network"),
            List.of());
    parsed.expect();
    seconds = parsed.number("--seconds", 0, Integer.MAX_VALUE, 60);
    seed =
        parsed.number(
            "--seed", Long.MIN_VALUE, Long.MAX_VALUE, new SecureRandom().nextInt(1_000_000));
    clients = (int) parsed.number("--clients", 0, Integer.MAX_VALUE, 8);
    nodes = (int) parsed.number("--nodes", 0, Integer.MAX_VALUE, 3);
    String kind =
        Arguments.oneOf(
            "--network", parsed.value("--network").orElse("auto"), "auto", "namespaces", "proxies");
    network = Network.valueOf(kind.toUpperCase(Locale.ROOT));
    keep = parsed.value("--keep").map(Path::of).orElse(null);
  }

  /** Runs the tool; {@code quorate soak --help} lists the arguments. */
  public static void main(String[] arguments) throws InterruptedException {
    Usage usage = new Usage("soak raft");
    if (usage.printHelpIfAsked(List.of(arguments), System.out)) {
      return;
    }
    try {
      System.exit(new Soak(List.of(arguments)).run());
    } catch (IllegalArgumentException e) {
      System.exit(usage.reject(e, System.err));
    } catch (IOException | UncheckedIOException e) {
      System.err.println("soak raft: " + e);
      System.exit(3);
    }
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
      deleteNodeData(config.directory());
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
  private static void deleteNodeData(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      for (Path each : all.toList()) {
        if (each.getFileName().toString().matches("node-\\d+")) {
          FileTrees.delete(each);
        }
      }
    }
  }
}
