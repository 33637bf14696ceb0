package io.quorate.demo;

import io.quorate.demo.check.Finding;
import io.quorate.demo.load.Answer;
import io.quorate.demo.load.Answers;
import io.quorate.demo.order.Pricing;
import io.quorate.demo.view.Screen;
import io.quorate.demo.view.TextTable;
import io.quorate.demo.wire.Placed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Prints the final report: order outcomes with latencies, killed processes and invariants. */
final class Report {
  /**
   * The failure reasons by which orders are grouped, as the services and the coordinator word them.
   */
  private static final List<String> REASONS =
      List.of(
          "card declined",
          "insufficient funds",
          "out of stock",
          "approval declined",
          "gift-card: balance too low",
          "points: balance too low",
          "no known outcome");

  private final Screen screen;

  Report(Screen screen) {
    this.screen = screen;
  }

  /** Prints the report and returns whether every invariant holds. */
  boolean print(
      Answers answers, List<Kill> kills, @Nullable Outage outage, List<Finding> findings) {
    if (answers.count() > 0) {
      screen.heading("Answers to the clients");
      outcomes(answers.all().values()).forEach(screen::line);
    }
    if (!kills.isEmpty()) {
      screen.heading("Killed with SIGKILL");
      killed(kills, outage).forEach(screen::line);
    }
    screen.heading("Invariants");
    int width = findings.stream().mapToInt(finding -> finding.promise().length()).max().orElse(0);
    for (Finding finding : findings) {
      screen.line(
          "  %s %s  %s"
              .formatted(
                  screen.mark(finding.holds()),
                  finding.promise() + " ".repeat(width - finding.promise().length()),
                  finding.figures()));
    }
    long broken = findings.stream().filter(finding -> !finding.holds()).count();
    screen.line("");
    screen.line(
        broken == 0
            ? "%s all %d invariants hold".formatted(screen.mark(true), findings.size())
            : "%s %d of %d invariants are broken"
                .formatted(screen.mark(false), broken, findings.size()));
    return broken == 0;
  }

  private static List<String> outcomes(Collection<Answer> answers) {
    Map<String, List<Answer>> byKind = new TreeMap<>();
    for (Answer answer : answers) {
      byKind.computeIfAbsent(kind(answer), kind -> new ArrayList<>()).add(answer);
    }
    TextTable table = new TextTable("outcome", "orders", "p50", "p95", "p99", "max");
    byKind.forEach((kind, of) -> table.row(row(kind, of)));
    table.row(row("all", answers));
    return table.lines();
  }

  private static String kind(Answer answer) {
    if (answer.result() == Placed.Result.DONE) {
      return "done";
    }
    String reason =
        REASONS.stream()
            .filter(answer.why()::contains)
            .findFirst()
            .orElse(Pricing.usesWallet(answer.order()) ? "wallet payment cancelled" : answer.why());
    return answer.result().name().toLowerCase(java.util.Locale.ROOT) + ": " + reason;
  }

  private static String[] row(String kind, Collection<Answer> answers) {
    long[] nanos = answers.stream().mapToLong(Answer::nanos).sorted().toArray();
    return new String[] {
      kind,
      String.format(Locale.ROOT, "%,d", nanos.length),
      percentile(nanos, 0.50),
      percentile(nanos, 0.95),
      percentile(nanos, 0.99),
      percentile(nanos, 1)
    };
  }

  /** Formats a latency percentile, using the nearest-rank method. */
  private static String percentile(long[] sortedNanos, double quantile) {
    int rank = (int) Math.ceil(quantile * sortedNanos.length);
    double millis = sortedNanos[Math.max(1, rank) - 1] / 1e6;
    return millis < 1_000
        ? String.format(Locale.ROOT, "%.0f ms", millis)
        : String.format(Locale.ROOT, "%.1f s", millis / 1_000);
  }

  private static List<String> killed(List<Kill> kills, @Nullable Outage outage) {
    TextTable table =
        new TextTable("process", "pid", "after answers", "orders in progress", "found after");
    for (Kill kill : kills) {
      table.row(
          kill.process(),
          Long.toString(kill.pid()),
          String.format(Locale.ROOT, "%,d", kill.afterAnswers()),
          String.format(Locale.ROOT, "%,d", kill.inFlight()),
          seconds(kill.recoveryTime()));
    }
    if (outage != null) {
      table.row(
          "etcd",
          Long.toString(outage.pid()),
          String.format(Locale.ROOT, "%,d", outage.afterAnswers()),
          "",
          seconds(outage.downtime()));
    }
    return table.lines();
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.1f s", time.toNanos() / 1e9);
  }
}
