package io.quorate.registrysoak;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorate.core.internal.cli.Usage;
import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import io.quorate.harness.Picocli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/**
 * Command line tool that calls the instances of a service, while these, their processes and etcd
 * are killed, suspended and replaced. Exit code 0: no call has failed, no lock was held twice, and
 * no process has leaked memory or threads.
 */
public final class SoakRegistry {
  private static final int PROCESSES = 4;
  private static final int FAULT_EVERY_SECONDS = 15;

  private static final class Flags {
    @Option(names = "--seconds")
    long seconds = 120;

    @Option(names = "--seed")
    long seed = System.nanoTime() & 0xFFFFFF;
  }

  private enum Fault {
    KILL_ETCD,
    KILL_SERVERS,
    SUSPEND_ETCD,
    SUSPEND_SERVERS
  }

  /**
   * The size of the load.
   *
   * @param faultFreeSeconds before the first fault and after the last one
   */
  record Size(int instances, int consumers, int callsPerSecond, int faultFreeSeconds) {}

  private final long seconds;
  private final Random random;
  private final Size size;
  private final List<String> violations = new ArrayList<>();
  private final Map<Fault, Integer> faults = new TreeMap<>();
  private final Map<String, Long> totals = new TreeMap<>();

  SoakRegistry(long seconds, long seed, Size size) {
    this.seconds = seconds;
    this.random = new Random(seed);
    this.size = size;
  }

  /** See {@code ./quorate soak --help}. */
  public static void main(String[] arguments) throws Exception {
    Usage usage = new Usage("soak registry");
    if (usage.printHelpIfAsked(List.of(arguments), System.out)) {
      return;
    }
    Flags flags = new Flags();
    try {
      Picocli.within(
          "--seconds", Picocli.parse(flags, List.of(arguments)).seconds, 0, Integer.MAX_VALUE);
    } catch (IllegalArgumentException wrong) {
      System.exit(usage.reject(wrong, System.err));
    }
    System.out.println("seed " + flags.seed);
    Path directory = Files.createTempDirectory("quorate-soak-");
    boolean passed =
        new SoakRegistry(flags.seconds, flags.seed, new Size(200, 50, 500, 20)).run(directory);
    System.exit(passed ? 0 : 1);
  }

  boolean run(Path directory) throws Exception {
    Program etcd = Program.installed().orElseGet(Program::quorate);
    try (Nodes nodes = Nodes.start(etcd, 1, directory.resolve("etcd"), List.of())) {
      List<Worker> servers = new ArrayList<>();
      for (int i = 0; i < PROCESSES; i++) {
        servers.add(startServers(nodes, directory));
      }
      String url = nodes.endpoints().getFirst();
      try (Worker clients =
          Worker.start(
              Clients.class,
              directory.resolve("clients.log"),
              url,
              size.consumers,
              size.callsPerSecond)) {
        long end = System.nanoTime() + SECONDS.toNanos(seconds);
        SECONDS.sleep(size.faultFreeSeconds);
        Worker.Report clientsBefore = clients.report();
        checkCalls("warming up", clientsBefore);
        // The first server process is never killed, so it can reveal leaks.
        Worker.Report serversBefore = servers.getFirst().report();
        for (int i = 0; System.nanoTime() - end < 0; i++) {
          injectFault(Fault.values()[i < 4 ? i : random.nextInt(4)], nodes, servers, directory);
        }
        SECONDS.sleep(size.faultFreeSeconds);
        Worker.Report clientsAfter = clients.report();
        Worker.Report serversAfter = servers.getFirst().report();
        checkCalls("with faults", clientsAfter);
        if (clientsAfter.of("calls") < seconds * size.callsPerSecond / 2) {
          violations.add("too few calls to prove anything");
        }
        checkForLeaks("clients", clientsBefore, clientsAfter);
        checkForLeaks("servers", serversBefore, serversAfter);
        for (Worker each : servers) {
          count(each.report());
        }
      } finally {
        servers.forEach(Worker::close);
      }
      checkTokens(nodes);
    }
    violations.forEach(System.out::println);
    System.out.println(
        violations.isEmpty() ? "sound" : violations.size() + " violations, see " + directory);
    return violations.isEmpty();
  }

  private Worker startServers(Nodes nodes, Path directory)
      throws IOException, InterruptedException {
    return Worker.start(
        Servers.class,
        directory.resolve("servers.log"),
        nodes.endpoints().getFirst(),
        size.instances / PROCESSES,
        true);
  }

  /** Injects one fault and heals it, which takes 15 s in total. */
  private void injectFault(Fault fault, Nodes nodes, List<Worker> servers, Path directory)
      throws IOException, InterruptedException {
    faults.merge(fault, 1, Integer::sum);
    // The TTL is 10 s, so only some faults make leases expire.
    int faultSeconds = 2 + random.nextInt(FAULT_EVERY_SECONDS - 3);
    int process = 1 + random.nextInt(PROCESSES - 1);
    switch (fault) {
      case KILL_ETCD -> {
        nodes.kill(0);
        SECONDS.sleep(faultSeconds);
        nodes.restart(0);
      }
      case SUSPEND_ETCD -> {
        nodes.signal(0, "STOP");
        SECONDS.sleep(faultSeconds);
        nodes.signal(0, "CONT");
      }
      case KILL_SERVERS -> {
        count(servers.get(process).report());
        servers.get(process).kill();
        SECONDS.sleep(faultSeconds);
        servers.set(process, startServers(nodes, directory));
      }
      case SUSPEND_SERVERS -> {
        servers.get(process).suspend();
        SECONDS.sleep(faultSeconds);
        servers.get(process).resume();
      }
    }
    SECONDS.sleep(FAULT_EVERY_SECONDS - faultSeconds);
  }

  private void count(Worker.Report metrics) {
    metrics.metrics().forEach((name, value) -> totals.merge(name, value, Long::sum));
  }

  private void checkCalls(String phase, Worker.Report metrics) {
    System.out.printf(
        Locale.ROOT,
        "%s: %,d calls, %,d failed, %,d attempts repeated; p50 %.1f ms, p99 %.1f ms, p99.9 %.1f"
            + " ms%n",
        phase,
        metrics.of("calls"),
        metrics.of("failed"),
        metrics.of("repeated"),
        metrics.of("p50") / 1e3,
        metrics.of("p99") / 1e3,
        metrics.of("p999") / 1e3);
    if (metrics.of("failed") > 0) {
      violations.add(metrics.of("failed") + " calls have failed although instances were available");
    }
  }

  private void checkForLeaks(String processName, Worker.Report before, Worker.Report after) {
    System.out.printf(
        "%s: heap %d → %d MiB, threads %d → %d%n",
        processName,
        before.of("heapMiB"),
        after.of("heapMiB"),
        before.of("threads"),
        after.of("threads"));
    if (after.of("heapMiB") > before.of("heapMiB") * 1.3 + 10
        || after.of("threads") > before.of("threads") + 20) {
      violations.add("the process of the " + processName + " has leaked memory or threads");
    }
  }

  private void checkTokens(Nodes nodes) throws Exception {
    for (String key : List.of("soak/jobs", "soak/leader")) {
      List<Long> tokens = FencingTokens.read(nodes.channel(0), key);
      for (int i = 1; i < tokens.size(); i++) {
        if (tokens.get(i) < tokens.get(i - 1)) {
          violations.add(
              "%s: token %d was accepted after %d"
                  .formatted(key, tokens.get(i), tokens.get(i - 1)));
        }
      }
      System.out.printf(
          Locale.ROOT,
          "%s: %,d guarded writes under %,d tokens%n",
          key,
          tokens.size(),
          new HashSet<>(tokens).size());
      if (tokens.isEmpty()) {
        violations.add(key + ": nothing was written");
      }
    }
    System.out.printf(
        Locale.ROOT,
        "faults: %s; %,d instances replaced gracefully, %,d writes with an old token refused%n",
        faults,
        totals.getOrDefault("replaced", 0L),
        totals.getOrDefault("refused", 0L));
  }
}
