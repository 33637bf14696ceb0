package io.quorate.raftsim.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.testkit.linearizability.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes a report as JSON, so that many can be compared. */
final class Summary {
  private Summary() {}

  /** Writes the report, replacing the file. */
  static void write(SoakConfig config, SoakReport report, Path file) throws IOException {
    Files.writeString(file, json(config, report), US_ASCII);
  }

  static String json(SoakConfig config, SoakReport report) {
    Map<String, Integer> faults = new TreeMap<>();
    report.faults().forEach((kind, count) -> faults.put(kind.name(), count));
    return String.format(
        Locale.ROOT,
        """
        {
          "seed": %d,
          "seconds": %d,
          "nodes": %d,
          "clients": %d,
          "network": %s,
          "faults": {%s},
          "operations": {"done": %d, "refused": %d, "unknown": %d},
          "acknowledgedWrites": %d,
          "elections": %d,
          "doubts": %d,
          "longestGapMillis": %d,
          "history": "%s",
          "converged": %s,
          "findings": [%s],
          "verdict": "%s"
        }
        """,
        config.seed(),
        config.lasts().toSeconds(),
        config.nodes(),
        config.clients(),
        text(report.network()),
        faults.entrySet().stream()
            .map(each -> String.format(Locale.ROOT, "\"%s\": %d", each.getKey(), each.getValue()))
            .collect(Collectors.joining(", ")),
        report.done(),
        report.refused(),
        report.unknown(),
        report.acknowledgedWrites(),
        report.elections(),
        report.doubts(),
        report.longestGap().toMillis(),
        switch (report.verdict()) {
          case Verdict.Linearizable good -> "linearizable";
          case Verdict.Undecided open -> "undecided";
          case Verdict.Violation violation -> "violation";
        },
        report.converged(),
        report.findings().stream().map(Summary::text).collect(Collectors.joining(", ")),
        report.isSound() ? "sound" : "not sound");
  }

  /**
   * Returns a JSON string literal in which all characters other than printable ASCII are escaped.
   */
  private static String text(String words) {
    StringBuilder text = new StringBuilder("\"");
    for (int i = 0; i < words.length(); i++) {
      char each = words.charAt(i);
      if (each == '"' || each == '\\') {
        text.append('\\').append(each);
      } else if (each < ' ' || each > '~') {
        text.append("\\u%04x".formatted((int) each));
      } else {
        text.append(each);
      }
    }
    return text.append('"').toString();
  }
}
