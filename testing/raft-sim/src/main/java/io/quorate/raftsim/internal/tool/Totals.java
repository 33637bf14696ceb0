package io.quorate.raftsim.internal.tool;

import static java.util.stream.Collectors.joining;

import io.quorate.raftsim.SimulationReport;
import io.quorate.raftsim.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Aggregates the reports of many simulation runs.
 *
 * <p>{@code doubts} counts the restarts at which a node's log may have been missing entries.
 */
public final class Totals {
  private final List<Violation> violations = new ArrayList<>();
  private long seeds;
  private long events;
  private long steps;
  private long messages;
  private long elections;
  private long crashes;
  private long committed;
  private long changes;
  private long installs;
  private long doubts;
  private final SortedMap<String, Long> faults = new TreeMap<>();
  private long operations;
  private long simulatedNanos;
  private long hash;

  void add(SimulationReport report) {
    report.violation().ifPresent(violations::add);
    seeds++;
    events += report.events();
    steps += report.steps();
    messages += report.messages();
    elections += report.elections();
    crashes += report.crashes();
    committed += report.committed();
    changes += report.changes();
    installs += report.installs();
    doubts += report.doubts();
    report.faults().forEach((kind, times) -> faults.merge(kind, times, Long::sum));
    operations += report.operations();
    simulatedNanos += report.simulatedNanos();
    // A sum does not depend on the order in which runs end.
    hash += report.traceHash();
  }

  /** Returns the violations that the runs found. */
  public List<Violation> violations() {
    return violations;
  }

  /** Returns the combined hash of all traces. */
  public long hash() {
    return hash;
  }

  /** Returns the number of runs. */
  public long seeds() {
    return seeds;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        """
        seeds %,d, violations %,d
        events %,d, steps %,d, messages %,d
        elections %,d, crashes %,d, membership changes %,d, snapshots installed %,d, doubts %,d
        %s
        entries committed %,d, client operations %,d
        simulated %,.1f s\
        """,
        seeds,
        violations.size(),
        events,
        steps,
        messages,
        elections,
        crashes,
        changes,
        installs,
        doubts,
        faults.entrySet().stream()
            .map(each -> String.format(Locale.ROOT, "%s %,d", each.getKey(), each.getValue()))
            .collect(joining(", ")),
        committed,
        operations,
        simulatedNanos / 1e9);
  }
}
