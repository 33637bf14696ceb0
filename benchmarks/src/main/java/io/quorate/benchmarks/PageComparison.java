package io.quorate.benchmarks;

import io.quorate.benchmarks.report.Ratio;
import io.quorate.benchmarks.report.Report;
import io.quorate.benchmarks.run.SubjectSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A row of a table of ratios: one of Quorate's subjects and its baseline, at one load. */
record PageComparison(String subject, String baseline, String load, Ratio ratio) {
  /** Matches the name of a ratio: {@code subject / baseline, metric@load}. */
  private static final Pattern NAME = Pattern.compile("(.+) / (.+), (\\w+)@(.+)");

  /**
   * Returns the comparisons of the subjects that start with {@code prefix}, by subject and then by
   * load. The ratio to the best peer is omitted, because it repeats another row, and so are other
   * versions of Quorate.
   */
  static List<PageComparison> select(
      Report report, String prefix, String metric, List<String> loads) {
    List<PageComparison> rows = new ArrayList<>();
    for (Ratio ratio : report.ratios()) {
      Matcher name = NAME.matcher(ratio.name());
      if (name.matches()
          && name.group(1).startsWith(prefix)
          && !name.group(2).equals("best peer")
          && !name.group(2).endsWith(SubjectSpec.OTHER_JARS)
          && name.group(3).equals(metric)
          && loads.contains(name.group(4))) {
        rows.add(new PageComparison(name.group(1), name.group(2), name.group(4), ratio));
      }
    }
    List<String> subjects = rows.stream().map(PageComparison::subject).toList();
    rows.sort(
        Comparator.<PageComparison>comparingInt(row -> subjects.indexOf(row.subject()))
            .thenComparingInt(row -> loads.indexOf(row.load())));
    return rows;
  }

  /**
   * Returns the subject's name without the product: {@code TCC, file log} for {@code TCC: Quorate,
   * file log}. The names of the basic saga subjects do not mention their workload, so it is added.
   */
  String workload() {
    return subject.replace("Quorate, share", "empty steps").replaceFirst(": Quorate[^,]*", "");
  }

  /** Returns the baseline's name, without the workload if that is also the subject's. */
  String peer() {
    String group = subject.substring(0, subject.lastIndexOf(':') + 1);
    return baseline.startsWith(group) ? baseline.substring(group.length()).strip() : baseline;
  }
}
