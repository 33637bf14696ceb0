package io.quorate.benchmarks.failover;

import io.quorate.benchmarks.report.Machine;
import io.quorate.benchmarks.report.Summary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * What was measured, and what became of the transactions.
 *
 * @param name names the result's file
 * @param title one line for people
 * @param machine where
 * @param date when
 * @param kills one for each leader that was killed
 * @param outcomes how many callers were told what
 * @param wrong transactions whose callers were told something else than happened, or that changed
 *     one database only
 * @param stuck branches that stayed prepared
 * @param missingCents money that is gone; negative where some was made
 */
public record FailoverReport(
    String name,
    String title,
    Machine machine,
    Instant date,
    List<Kill> kills,
    Map<String, Long> outcomes,
    List<String> wrong,
    int stuck,
    long missingCents) {
  /** The name of the command and of its result. */
  public static final String NAME = "txfailover";

  static final String TITLE =
      "kill -9 of the process that leads the replicated log and coordinates 16 callers' transfers";

  /**
   * The death of a leader. Times are milliseconds since then.
   *
   * @param inDoubt branches that were prepared
   * @param coordinator when the next coordinator had opened
   * @param firstDecision when the first of those branches had ended; means nothing without any
   * @param allDecided when the last of them had; means nothing without any
   * @param firstTold when the first transfer of the next coordinator was done
   */
  public record Kill(
      int inDoubt, double coordinator, double firstDecision, double allDecided, double firstTold) {}

  public FailoverReport {
    kills = List.copyOf(kills);
    wrong = List.copyOf(wrong);
  }

  /** Whether every caller was told the truth, no money is missing and nothing is left. */
  public boolean isSafe() {
    return wrong.isEmpty() && stuck == 0 && missingCents == 0;
  }

  /** As text. */
  public String table() {
    List<String> lines = new ArrayList<>(List.of(name + ": " + title, machine.inWords(), ""));
    lines.add("milliseconds after the kill              median     min     max");
    List<Kill> doubtful = kills.stream().filter(kill -> kill.inDoubt() > 0).toList();
    lines.add(line("next coordinator is open", kills, Kill::coordinator));
    if (!doubtful.isEmpty()) {
      lines.add(line("first transaction in doubt has ended", doubtful, Kill::firstDecision));
      lines.add(line("the last one has", doubtful, Kill::allDecided));
    }
    lines.add(line("first new transfer is done", kills, Kill::firstTold));
    lines.add("");
    lines.add(
        "%d kills, %s".formatted(kills.size(), line("branches in doubt", kills, Kill::inDoubt)));
    lines.add("callers were told: " + outcomes);
    lines.add(
        "told otherwise than it happened: %d; still prepared: %d; cents missing: %d"
            .formatted(wrong.size(), stuck, missingCents));
    wrong.stream().limit(20).forEach(each -> lines.add("  " + each));
    return String.join("\n", lines) + "\n";
  }

  private static String line(String what, List<Kill> kills, ToDoubleFunction<Kill> figure) {
    Summary summary = Summary.of(kills.stream().mapToDouble(figure).boxed().toList());
    return String.format(
        Locale.ROOT,
        "%-38s %8.0f %7.0f %7.0f",
        what,
        summary.median(),
        summary.min(),
        summary.max());
  }
}
