package io.quorate.raftsim.soak;

import io.quorate.core.time.Ticker;
import io.quorate.raftsim.internal.soak.link.Links;
import io.quorate.raftsim.internal.soak.link.ProxyLinks;
import io.quorate.raftsim.internal.soak.netns.NamespaceLinks;
import io.quorate.raftsim.soak.Fault.Kind;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.HistoryWriter;
import io.quorate.testkit.linearizability.Linearizability;
import io.quorate.testkit.linearizability.Operation;
import io.quorate.testkit.linearizability.Register;
import io.quorate.testkit.linearizability.Verdict;
import io.quorate.testkit.linearizability.ViolationPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a soak test, from the start of its processes to the verdict.
 *
 * <p>All processes that it has started have ended when {@link #run} returns or throws; if this
 * process is killed, they end by themselves.
 *
 * <p>The test kills and pauses up to all nodes, cuts links or delays them by 10 to 200 ms, slows
 * fsyncs by 0.2 to 2 s, damages one log at a time, and replaces members without reusing IDs. Faults
 * can overlap, and last 0.3 to 5 s; some cuts last 21 to 25 s, so that unresponsive connections are
 * closed. Clients must also make progress while the leader's disk is full, a snapshot is slow, or a
 * second group fills the shared log.
 *
 * <p>The test needs {@code sh} and {@code kill}. Network namespaces, which drop packets silently,
 * also need Linux, root, {@code ip} and {@code nft}; they leave the host's network unchanged and
 * are removed afterwards. Otherwise, loopback proxies close, stall or delay connections.
 *
 * <p>It writes {@code history.jsonl}, {@code summary.json}, each node's log and any {@code
 * violation.html}, which the command puts below {@code testing/raft-sim/target/soak}. Without
 * {@code --keep}, a successful run deletes the nodes' data. A run is {@code sound} if:
 *
 * <ul>
 *   <li>The history is linearizable.
 *   <li>All members agree on the membership, and reach the same index with the same digest of
 *       applied entries.
 *   <li>Each version of a key corresponds to exactly one write, no acknowledged write is missing,
 *       and no rejected value was ever read.
 *   <li>No term had two leaders, and no process exited by itself.
 * </ul>
 *
 * <p>These messages need an explanation:
 *
 * <ul>
 *   <li>{@code nothing was done for PT1M with all healed}: no operation succeeded for a minute
 *       although no fault was active. The group is stuck, or the machine is too slow.
 *   <li>{@code [N] joins: not done PT1M after all was healed}: the group did not accept the new
 *       member, or the machine is too slow.
 *   <li>{@code node N was not filled up in PT1M}: the node is still in doubt. Check whether the
 *       leader can reach it.
 *   <li>{@code node N (pid P) ended by itself with exit code 4}: the node stopped, and {@code
 *       node-N.log} gives the reason. With exit code 137, the process was killed externally, for
 *       example by the out-of-memory killer.
 * </ul>
 */
public final class SoakRun {
  private static final Duration CONVERGENCE_MAX = Duration.ofSeconds(60);
  private static final Duration STARTUP_MAX = Duration.ofSeconds(60);

  private final SoakConfig config;
  private final @Nullable Iterator<Fault> plan;
  private final Consumer<String> output;
  private final Ticker ticker = Ticker.system();
  private final Findings findings;
  private final WriteChecker writeChecker;

  private SoakRun(SoakConfig config, @Nullable Iterator<Fault> plan, Consumer<String> output) {
    this.config = config;
    this.plan = plan;
    this.output = output;
    findings = new Findings(output);
    writeChecker = new WriteChecker(findings);
  }

  /**
   * Creates a soak test whose faults are generated from the seed. Progress messages go to {@code
   * output}.
   */
  public static SoakRun of(SoakConfig config, Consumer<String> output) {
    return new SoakRun(config, null, output);
  }

  /**
   * Creates a soak test with the given faults; the load stops after the last one. Progress messages
   * go to {@code output}.
   */
  public static SoakRun of(SoakConfig config, Iterable<Fault> faults, Consumer<String> output) {
    return new SoakRun(config, faults.iterator(), output);
  }

  /**
   * Runs the test, once.
   *
   * @throws IOException if a process cannot be started or a file cannot be written
   */
  public SoakReport run() throws IOException, InterruptedException {
    Files.createDirectories(config.directory());
    Links links = links();
    output.accept(
        "network: "
            + links.describe()
            + (links.canBeLate() ? "" : "; link delays need --network proxies"));
    SoakGroup group = new SoakGroup(config.directory(), links, findings);
    Thread killer = new Thread(group::close, "soak-killer");
    Runtime.getRuntime().addShutdownHook(killer);
    try (group) {
      return run(group);
    } finally {
      Runtime.getRuntime().removeShutdownHook(killer);
    }
  }

  private Links links() throws IOException {
    return switch (config.network()) {
      case PROXIES -> new ProxyLinks();
      case NAMESPACES -> NamespaceLinks.make();
      case AUTO -> {
        try {
          yield NamespaceLinks.make();
        } catch (IOException e) {
          output.accept("no network namespaces here: " + e);
          yield new ProxyLinks();
        }
      }
    };
  }

  /** Draws faults of all kinds that these links support. */
  private Iterator<Fault> randomPlan(Links links) {
    Set<Kind> kinds = EnumSet.allOf(Kind.class);
    if (!links.canBeLate()) {
      kinds.remove(Kind.LATE);
    }
    return new FaultPlan(config.seed(), kinds);
  }

  private SoakReport run(SoakGroup group) throws IOException, InterruptedException {
    Load load = new Load(config, group, ticker, writeChecker, findings);
    try (ClusterMonitor monitor = new ClusterMonitor(group, ticker, findings)) {
      group.begin(config.nodes());
      group.nodeIds().forEach(monitor::follow);
      if (!monitor.awaitConvergence(STARTUP_MAX)) {
        throw new IOException("the nodes do not respond: " + monitor.describe());
      }
      Nemesis nemesis = new Nemesis(group, monitor, load, ticker, findings, output);
      load.begin();
      try {
        nemesis.run(plan == null ? randomPlan(group.links()) : plan);
      } catch (IOException e) {
        // A killed node failed to restart. Report that, and still check the history so far.
        findings.add(e.getMessage() == null ? e.toString() : e.getMessage());
      } finally {
        load.end();
      }
      long longestGap = Gaps.longestNanos(load.history());
      output.accept("load has ended; waiting until all nodes have converged");
      group.heal();
      boolean converged =
          monitor.awaitConvergence(CONVERGENCE_MAX)
              && load.readAll(CONVERGENCE_MAX)
              && monitor.awaitConvergence(CONVERGENCE_MAX);
      new Members(group, monitor).requireAgreement(findings);
      output.accept(monitor.describe());
      int[] snapshots = monitor.snapshots();
      output.accept("snapshots: %d taken, %d restored".formatted(snapshots[0], snapshots[1]));
      Observation seen =
          new Observation(monitor.elections(), Duration.ofNanos(longestGap), converged);
      return report(load, nemesis, group.links().describe(), seen);
    }
  }

  private record Observation(int elections, Duration longestGap, boolean converged) {}

  private SoakReport report(Load load, Nemesis nemesis, String network, Observation seen)
      throws IOException {
    History history = load.history();
    Path file = config.directory().resolve("history.jsonl");
    HistoryWriter.write(history, file);
    output.accept("checking %d operations".formatted(history.operations().size()));
    Verdict verdict = Linearizability.of(new Register()).check(history);
    if (verdict instanceof Verdict.Violation violation) {
      Path page = config.directory().resolve("violation.html");
      Files.writeString(page, ViolationPage.render(file.toString(), violation));
      output.accept("picture: " + page);
    }
    SoakReport report =
        new SoakReport(
            history.count(Operation.Outcome.OK),
            history.count(Operation.Outcome.FAILED),
            history.count(Operation.Outcome.UNKNOWN),
            writeChecker.acknowledged(),
            nemesis.counts(),
            network,
            nemesis.incompleteLogRestarts(),
            seen.elections,
            seen.longestGap,
            verdict,
            seen.converged,
            findings.all(),
            file);
    Summary.write(config, report, config.directory().resolve("summary.json"));
    return report;
  }

  /** Finds the longest time without a successful operation. */
  private static final class Gaps {
    private Gaps() {}

    static long longestNanos(History history) {
      long[] ends =
          history.operations().stream()
              .filter(each -> each.outcome() == Operation.Outcome.OK)
              .map(Operation::endNanos)
              .filter(Objects::nonNull)
              .mapToLong(end -> end)
              .sorted()
              .toArray();
      long longest = 0;
      for (int i = 1; i < ends.length; i++) {
        longest = Math.max(longest, ends[i] - ends[i - 1]);
      }
      return longest;
    }
  }
}
