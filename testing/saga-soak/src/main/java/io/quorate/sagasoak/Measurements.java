package io.quorate.sagasoak;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.time.Ticker;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Command;
import io.quorate.harness.Postgres;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Measures scaling and takeover with three processes that connect directly to PostgreSQL.
 *
 * <p>It uses default settings, including the lease of 10 s, and prints these figures without
 * judging them:
 *
 * <ul>
 *   <li>The throughput of three replicas against one, from three alternating samples after a
 *       warm-up, with the same total number of callers. Steps are empty, or wait 50 ms with 20
 *       concurrent calls per instance or per step. All processes share one machine, so its cores
 *       can limit the ratio.
 *   <li>The takeover after {@code close}: the time from its return until the other replicas have
 *       called a step of each of 50 open sagas.
 *   <li>The takeover after {@code kill -9}: the same from the kill, with 50 and with 10,000 open
 *       sagas. The kill directly follows a lease renewal, which is the worst case.
 * </ul>
 */
final class Measurements {
  private static final Duration WARM_UP = Duration.ofSeconds(75);
  private static final Duration SAMPLE = Duration.ofSeconds(3);

  private final Path directory;
  private final Postgres postgres;
  private final ProcessGroup processes;
  private final Sql sql;
  private final List<Instance> instances = new ArrayList<>();

  private Measurements(Path directory, Postgres postgres, ProcessGroup processes, Sql sql) {
    this.directory = directory;
    this.postgres = postgres;
    this.processes = processes;
    this.sql = sql;
  }

  /** Takes all measurements and prints them. */
  static void run(Path directory) throws Exception {
    try (Postgres postgres = Postgres.start(directory.resolve("postgres"));
        HikariDataSource pool = Sql.pool(postgres.url(Postgres.USER), 1);
        ProcessGroup processes = ProcessGroup.guarded()) {
      new Measurements(directory, postgres, processes, new Sql(pool)).measure();
    }
  }

  private void measure() throws Exception {
    System.out.printf(
        Locale.ROOT,
        "%d cores for all processes, Java %s, lease %d s; warming up for %d s%n",
        Runtime.getRuntime().availableProcessors(),
        Runtime.version(),
        RuntimeConfig.defaults().lease().toSeconds(),
        WARM_UP.toSeconds());
    for (String name : Cluster.NAMES) {
      instances.add(start(name));
    }
    throughput(instances, MeasuredService.Workload.EMPTY, WARM_UP);
    for (MeasuredService.Workload workload :
        List.of(MeasuredService.Workload.values()).reversed()) {
      compare(workload);
    }
    Instance victim = instances.removeLast();
    takeOver(victim, 50, false);
    open(victim);
    takeOver(victim, 50, true);
    takeOver(start(victim.process().name()), 10_000, true);
  }

  private Instance start(String name) throws Exception {
    Command command =
        Command.java(MeasuredService.class, Cluster.LOGGING)
            .with(name, postgres.url(Postgres.USER))
            .named(name)
            .logTo(directory.resolve(name + ".log"));
    Instance instance = new Instance(processes, command);
    open(instance);
    return instance;
  }

  private static void open(Instance instance) throws Exception {
    instance.call("open");
    instance.awaitActive();
  }

  /** Alternates between all three replicas and each one alone, while the others are closed. */
  private void compare(MeasuredService.Workload workload) throws Exception {
    List<Long> one = new ArrayList<>();
    List<Long> three = new ArrayList<>();
    for (Instance single : instances) {
      three.add(throughput(instances, workload, SAMPLE));
      List<Instance> others = instances.stream().filter(each -> !each.equals(single)).toList();
      for (Instance other : others) {
        other.call("close");
      }
      one.add(throughput(List.of(single), workload, SAMPLE));
      for (Instance other : others) {
        open(other);
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%s, %d callers: one replica %s, three %s sagas/s; ratio of medians %.2f%n",
        workload.description,
        workload.callers,
        one,
        three,
        median(three) / median(one));
  }

  private static double median(List<Long> samples) {
    return samples.stream().sorted().toList().get(samples.size() / 2).doubleValue();
  }

  private static long throughput(
      List<Instance> active, MeasuredService.Workload workload, Duration length) {
    String request = "load %s %s %s".formatted(workload, workload.callers / active.size(), length);
    List<CompletableFuture<String>> rates =
        active.stream().map(each -> each.send(request)).toList();
    return Math.round(rates.stream().mapToDouble(rate -> Double.parseDouble(rate.join())).sum());
  }

  /**
   * Measures the time from killing or closing a replica until the other replicas have resumed all
   * of its sagas.
   */
  private void takeOver(Instance victim, int sagas, boolean kills) throws Exception {
    long before = resumed();
    victim.call("block " + sagas);
    if (kills) {
      // Kill just after a renewal. That is the worst case, as the others must wait a full lease.
      String query =
          "select renewals from tx_member where owner = '" + victim.process().name() + "'";
      List<String> renewals = sql.strings(query);
      Await.until("the lease is renewed", () -> !sql.strings(query).equals(renewals));
    } else {
      victim.call("close");
    }
    long start = Ticker.system().nanos();
    if (kills) {
      victim.process().kill();
    }
    Await.until("a saga is resumed", () -> resumed() > before);
    long first = Ticker.system().nanos();
    Await.until("all sagas are resumed", () -> resumed() >= before + sagas);
    System.out.printf(
        Locale.ROOT,
        "takeover of %,d open sagas after %s: first resumed after %.2f s, all after %.2f s%n",
        sagas,
        kills ? "kill -9" : "close",
        (first - start) / 1e9,
        (Ticker.system().nanos() - start) / 1e9);
    Await.until("all sagas have ended", () -> sql.count("tx_head where status <> 2") == 0);
  }

  private long resumed() throws IOException {
    long total = 0;
    for (Instance instance : instances) {
      total += Long.parseLong(instance.call("called"));
    }
    return total;
  }
}
