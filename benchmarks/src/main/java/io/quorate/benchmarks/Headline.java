package io.quorate.benchmarks;

import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * A row of a table of ratios in the root README.
 *
 * @param work the English description of what is measured
 * @param peer the English description of the baseline
 * @param result the name of the result file
 * @param ratios a regular expression for the names of the ratios in that file, one for each load
 */
record Headline(String work, String peer, String result, String ratios) {
  private static final String XA_PEERS = "the fastest of Atomikos, Bitronix and Narayana";

  static final List<Headline> THROUGHPUT =
      List.of(
          new Headline(
              "concurrent sagas that write to PostgreSQL",
              "DBOS 1.1.0-m6",
              "saga",
              "writes.*barrier / .*DBOS.*, throughput@16"),
          new Headline(
              "such sagas in Spring, with 1 ms of latency",
              "DBOS 1.1.0-m6",
              "saga",
              "1 ms: .*@Branch / .*DBOS.*, throughput@(1|8)"),
          new Headline(
              "sagas of empty steps",
              "Seata 2.6.0",
              "saga",
              ".*Quorate, share / .*Seata.*, throughput@(1|16)"),
          new Headline(
              "TCC on one machine",
              "a replay of dtm's SQL",
              "tx",
              "TCC: Quorate, JDBC log / .*dtm.*, throughput@(1|16)"),
          new Headline(
              "the same with 1 ms of latency",
              "a replay of dtm's SQL",
              "tx",
              "1 ms: TCC: .* / .*dtm.*, throughput@(1|8)"),
          new Headline(
              "two-phase commit on one machine",
              XA_PEERS,
              "tx",
              "PostgreSQL: Quorate, file log / best peer, throughput@(1|16)"),
          new Headline(
              "the same with 1 ms of latency",
              XA_PEERS,
              "tx",
              "1 ms: PostgreSQL: Quorate, file log / best peer, throughput@(1|8)"),
          new Headline(
              "Raft replication",
              "tuned JRaft 1.4.1",
              "raft",
              "Quorate raft / best peer, throughput@(1|64)x.*"));

  static final List<Headline> COSTS =
      List.of(
          new Headline(
              "CPU time of idle registry clients",
              "jetcd 0.8.7",
              "registry",
              "Quorate registry / jetcd.*, idleCpu@steady"),
          new Headline(
              "CPU time of the first 1,000 sagas in a new JVM",
              "Seata 2.6.0",
              "saga",
              "Quorate, share / Seata.*, cpu@first1000"),
          new Headline(
              "PostgreSQL WAL written by a saga",
              "DBOS 1.1.0-m6",
              "saga-forces",
              ".* / .*DBOS.*, walBytes@1"),
          new Headline(
              "the gateway's CPU time per HTTP request",
              "nginx",
              "gateway",
              "HTTP: .* / HTTP: nginx.*, serverCpu@.*"));

  /** Formats the lowest and the highest of this row's ratios, or one figure if they are equal. */
  String range(Report report) {
    DoubleSummaryStatistics values =
        report.ratios().stream()
            .filter(ratio -> ratio.name().matches(ratios))
            .mapToDouble(Ratio::value)
            .summaryStatistics();
    if (values.getCount() == 0) {
      return "not measured";
    }
    String lowest = PageTables.figure(values.getMin());
    String highest = PageTables.figure(values.getMax());
    return lowest.equals(highest) ? lowest : lowest + "–" + highest;
  }
}
