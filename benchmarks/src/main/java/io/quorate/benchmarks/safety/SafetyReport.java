package io.quorate.benchmarks.safety;

import io.quorate.benchmarks.report.Machine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The results of all fault scenarios of the {@code txsafety} benchmark.
 *
 * @param name the base name of the result file
 * @param title a one-line description
 * @param machine the machine that ran the benchmark
 * @param date the time of the run
 * @param traps the fault scenarios
 * @param findings the result for each scenario and subject
 * @param notes guidance on interpreting the results
 */
public record SafetyReport(
    String name,
    String title,
    Machine machine,
    Instant date,
    List<Described> traps,
    List<Finding> findings,
    List<String> notes) {

  private static final String TITLE =
      "transfers of ten cents between two databases, with injected faults";

  private static final List<String> NOTES =
      List.of(
          "Every transaction manager runs with its defaults, except for timings that let"
              + " recovery finish within the test: it scans for unfinished transactions every"
              + " second.",
          "A branch counts as stuck when it is still prepared 45 seconds after the last event.",
          "The shutdown order of connection pools, recovery and transaction manager is"
              + " up to the application. Here, Narayana's pools are closed before its"
              + " recovery; Atomikos, Bitronix and Quorate are closed before their pools.",
          "Each verdict applies only to the tested version, driver and fault. The logs"
              + " of all processes are in target/bench/txsafety.");

  /** The name and description of a fault scenario. */
  public record Described(String name, String title) {}

  public SafetyReport {
    traps = List.copyOf(traps);
    findings = List.copyOf(findings);
    notes = List.copyOf(notes);
  }

  /** Builds the report of a run. */
  public static SafetyReport of(Machine machine, Instant date, List<Finding> findings) {
    return new SafetyReport(
        "txsafety",
        TITLE,
        machine,
        date,
        Stream.of(Trap.values()).map(trap -> new Described(trap.name(), trap.title())).toList(),
        findings,
        NOTES);
  }

  /** Returns whether a subject passed every scenario that was not skipped. */
  public boolean isSafe(String subject) {
    return findings.stream()
        .filter(finding -> finding.subject().equals(subject))
        .allMatch(finding -> finding.verdict().isSafe());
  }

  /** Formats the report as a table of verdicts, followed by the evidence for each. */
  public String table() {
    List<String> subjects = findings.stream().map(Finding::subject).distinct().toList();
    int width = traps.stream().mapToInt(trap -> trap.name().length()).max().orElseThrow();
    List<String> lines = new ArrayList<>(List.of(name + ": " + title, machine.inWords(), ""));
    StringBuilder head = new StringBuilder(" ".repeat(width));
    subjects.forEach(subject -> head.append("  ").append(subject));
    lines.add(head.toString());
    for (Described trap : traps) {
      StringBuilder line = new StringBuilder(padded(trap.name(), width));
      for (String subject : subjects) {
        line.append("  ").append(padded(verdict(trap, subject), subject.length()));
      }
      lines.add(line.toString().stripTrailing());
    }
    int subjectWidth = subjects.stream().mapToInt(String::length).max().orElse(0);
    for (Described trap : traps) {
      lines.add("");
      lines.add(trap.name() + ": " + trap.title());
      findings.stream()
          .filter(finding -> finding.trap().equals(trap.name()))
          .forEach(finding ->
              lines.add(
                  "  %s  %s: %s"
                      .formatted(
                          padded(finding.subject(), subjectWidth),
                          finding.verdict().inWords(),
                          finding.evidence())));
    }
    lines.add("");
    notes.forEach(note -> lines.add("  - " + note));
    return String.join("\n", lines) + "\n";
  }

  private String verdict(Described trap, String subject) {
    return findings.stream()
        .filter(found -> found.trap().equals(trap.name()) && found.subject().equals(subject))
        .map(found -> found.verdict().inWords())
        .findFirst()
        .orElse("");
  }

  private static String padded(String text, int width) {
    return text + " ".repeat(Math.max(0, width - text.length()));
  }
}
