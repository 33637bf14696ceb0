package io.quorate.benchmarks.discovery;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.report.Row;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the {@link Report} of the {@code registry} benchmark. */
public final class DiscoveryReport {
  /** The name of the command and of its result. */
  public static final String NAME = "registry";

  /** A one-line description of the benchmark. */
  public static final String TITLE =
      "time until 50 consumers see an instance register or deregister";

  private static final List<DiscoveryMetric> COMPARED =
      List.of(
          DiscoveryMetric.REGISTER_P50,
          DiscoveryMetric.REGISTER_P99,
          DiscoveryMetric.END_P50,
          DiscoveryMetric.END_P99,
          DiscoveryMetric.STEADY_REQUESTS,
          DiscoveryMetric.STEADY_CPU);

  private static final List<String> CAVEATS =
      List.of(
          "Latency is measured from the call that registers or deregisters an instance"
              + " until the last consumer sees the change. It is the difference between"
              + " System.nanoTime in two processes, which share that clock on Linux; every run"
              + " verifies this.",
          "Each instance has its own client, as it would in a separate process, so a"
              + " registration includes connecting and creating a lease or ZooKeeper session."
              + " The consumers in a process share one client.",
          "Leases and sessions have a TTL of 10 s. Quorate and jetcd renew a lease three"
              + " times per TTL; ZooKeeper clients send a ping after being idle for a third of"
              + " it.",
          "To deregister an instance, Quorate first marks it as draining, which"
              + " consumers react to, and then deletes its key. Plain jetcd revokes the lease,"
              + " and Curator deletes the node.",
          "Quorate also watches each instance's key, to recreate it if it is lost; plain jetcd"
              + " does not.",
          "Heartbeats account for most of Quorate's idle CPU time. By default it detects a"
              + " hanging server sooner than either peer; with a watchTimeout of 40 s, as late"
              + " as jetcd. Detection times follow from the settings, and are not measured.",
          "ZooKeeper is Curator's testing server: a single server that fsyncs its log,"
              + " in a newly started JVM. Its connections are counted instead of streams. etcd"
              + " is a single node with default settings.",
          "All processes share one machine. With few CPUs, the last of the 50 consumers"
              + " spends most of its time waiting for the others.");

  private DiscoveryReport() {}

  /**
   * Builds the report of a run.
   *
   * @param subject the name of the subject to compare with each peer
   */
  public static Report of(
      String subject,
      boolean quick,
      Machine machine,
      Instant date,
      DiscoveryRun.Measured measured) {
    List<Row> rows = new ArrayList<>();
    measured
        .figures()
        .forEach((name, byMetric) ->
            byMetric.forEach((metric, figures) ->
                rows.add(Row.of(name, metric.metric(), metric.unit(), figures))));
    return new Report(
        NAME,
        TITLE,
        quick,
        machine,
        date,
        rows,
        ratios(subject, measured.figures()),
        CAVEATS,
        measured.failures());
  }

  private static List<Ratio> ratios(
      String subject, Map<String, Map<DiscoveryMetric, List<Double>>> figures) {
    String likeJetcd = Contenders.QUORATE_LIKE_JETCD.name();
    List<Ratio> ratios = new ArrayList<>();
    for (DiscoveryMetric metric : COMPARED) {
      for (String other : figures.keySet()) {
        if (!other.equals(subject) && !other.equals(likeJetcd)) {
          ratio(subject, other, metric, figures).ifPresent(ratios::add);
        }
      }
    }
    ratio(likeJetcd, Contenders.JETCD.name(), DiscoveryMetric.STEADY_CPU, figures)
        .ifPresent(ratios::add);
    return ratios;
  }

  /** Returns the ratio of two subjects, or nothing if either has failed. */
  private static Optional<Ratio> ratio(
      String subject,
      String peer,
      DiscoveryMetric metric,
      Map<String, Map<DiscoveryMetric, List<Double>>> figures) {
    List<Double> own = figures.getOrDefault(subject, Map.of()).get(metric);
    List<Double> other = figures.getOrDefault(peer, Map.of()).get(metric);
    if (own == null || other == null) {
      return Optional.empty();
    }
    return Optional.of(
        Ratio.of("%s / %s, %s".formatted(subject, peer, metric.metric()), own, other));
  }
}
