package io.quorate.raft.operator;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats group reports as human-readable text. */
final class ReportText {
  private static final String UNKNOWN = "-";

  private ReportText() {}

  static String members(GroupReport report) {
    return table(List.of("NODE", "ADDRESS", "KIND"), report.members());
  }

  static String status(GroupReport report) {
    String head =
        "group %s: %s, %s\n"
            .formatted(
                report.group(),
                report.leader() == null ? "no leader" : "node " + report.leader() + " leads",
                report.problems().isEmpty()
                    ? "healthy; failures tolerated: " + report.failuresTolerated()
                    : "needs attention");
    return head
        + table(
            List.of(
                "NODE",
                "ADDRESS",
                "KIND",
                "ROLE",
                "TERM",
                "COMMIT",
                "APPLIED",
                "LAG",
                "DISK FREE",
                "LAST CONTACT"),
            report.members())
        + report.problems().stream()
            .map(problem -> "\n! " + line(problem))
            .collect(Collectors.joining());
  }

  /**
   * Replaces control characters, so that text from other nodes or from exceptions cannot inject
   * terminal escape sequences.
   */
  static String line(String text) {
    return text.replaceAll("\\p{Cc}+", " ");
  }

  /** Large ids are hashes, which other tools such as etcdctl print in hexadecimal. */
  private static String id(String decimal) {
    return decimal.matches("\\d{11,20}")
        ? "%s (0x%s)".formatted(decimal, new BigInteger(decimal).toString(16))
        : decimal;
  }

  private static List<String> cells(GroupReport.Member member) {
    List<Object> cells =
        new ArrayList<>(
            List.of(id(member.id()), Objects.toString(member.address(), UNKNOWN), member.kind()));
    NodeReport node = member.node();
    cells.addAll(
        node == null
            ? List.of("unreachable", UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN)
            : List.of(
                node.role(),
                node.term(),
                node.commitIndex(),
                node.appliedIndex(),
                Objects.toString(member.lag(), UNKNOWN),
                node.hasRoom() ? size(node.freeBytes()) : "full"));
    Long silence = member.silentMillis();
    cells.add(silence == null ? UNKNOWN : time(silence) + " ago");
    return cells.stream().map(cell -> line(cell.toString())).toList();
  }

  private static String table(List<String> columns, List<GroupReport.Member> members) {
    List<List<String>> rows =
        Stream.concat(Stream.of(columns), members.stream().map(ReportText::cells)).toList();
    String format =
        IntStream.range(0, columns.size())
            .mapToObj(column ->
                "%-"
                    + rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(1)
                    + "s")
            .collect(Collectors.joining("  "));
    return rows.stream()
        .map(row -> format.formatted(row.toArray()).stripTrailing())
        .collect(Collectors.joining("\n"));
  }

  static String time(long millis) {
    Duration time = Duration.ofMillis(millis);
    if (time.toHours() > 1) {
      return time.toHours() + " h";
    }
    if (time.toMinutes() > 1) {
      return time.toMinutes() + " min";
    }
    return time.toSeconds() > 1 ? time.toSeconds() + " s" : millis + " ms";
  }

  static String size(long bytes) {
    if (bytes < 0) {
      return UNKNOWN;
    }
    return bytes >= 10L << 30 ? (bytes >> 30) + " GiB" : (bytes >> 20) + " MiB";
  }
}
