package io.quorate.docs;

import io.quorate.docs.TextRules.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares the option tables in the documentation with the configuration classes. Such a table is
 * preceded by {@code <!-- defaults:CLASS -->}, and each row starts with an option and its default.
 */
final class DefaultRules {
  private static final Pattern MARKER = Pattern.compile("<!-- defaults:(\\w+) -->");
  private static final Pattern ROW =
      Pattern.compile("\\| `(\\w+)` \\| ((?:[^|\\\\]|\\\\.)*) \\|(.*)");
  private static final Pattern CONFIG =
      Pattern.compile("public (?:record|final class) (\\w+Config)\\b");

  /** Replacements that translate a Chinese table cell into English, applied in this order. */
  private static final List<Map.Entry<String, String>> ENGLISH =
      List.of(
          Map.entry("，间隔 ([^；，]+?) 到 ([^；，]+)", ", $1 to $2 apart"),
          Map.entry(" 到 ", " to "),
          Map.entry("不限次数", "no limit"),
          Map.entry(" 次", " attempts"),
          Map.entry(" 分钟", " min"),
          Map.entry(" 小时", " h"),
          Map.entry(" 天| day\\b", " days"),
          Map.entry(" 字节", " bytes"),
          Map.entry("^必填", "required"),
          Map.entry("^无", "none"),
          Map.entry("^空", "empty"),
          Map.entry("^是", "yes"),
          Map.entry("^否", "no"),
          Map.entry("，", ", "),
          Map.entry("；", "; "),
          Map.entry("：", ": "),
          Map.entry("（", " ("));

  private DefaultRules() {}

  /** Finds wrong defaults, options without a row, and rows for unknown options. */
  static List<Finding> check(Text page) {
    List<Finding> findings = new ArrayList<>();
    List<String> lines = page.text().lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      Matcher marker = MARKER.matcher(lines.get(i));
      if (marker.matches()) {
        String name = marker.group(1);
        IntFunction<Object> factory = Defaults.FACTORIES.get(name);
        if (factory == null) {
          findings.add(
              new Finding(page.name(), i + 1, name + " (expected: a class in Defaults.FACTORIES)"));
        } else {
          findings.addAll(checkTable(page.name(), name, lines, i + 1, factory));
        }
      }
    }
    return findings;
  }

  private static List<Finding> checkTable(
      String page, String name, List<String> lines, int from, IntFunction<Object> factory) {
    List<Finding> findings = new ArrayList<>();
    Map<String, @Nullable Object> first = Defaults.options(factory.apply(1));
    Map<String, @Nullable Object> second = Defaults.options(factory.apply(2));
    Set<String> missing = new HashSet<>(first.keySet());
    for (int i = from; i < lines.size() && lines.get(i).startsWith("|"); i++) {
      Matcher row = ROW.matcher(lines.get(i));
      if (i < from + 2) {
        continue;
      }
      if (!row.matches() || !missing.remove(row.group(1))) {
        findings.add(new Finding(page, i + 1, name + " has no such option: " + lines.get(i)));
        continue;
      }
      String option = row.group(1);
      String cell = english(row.group(2));
      String expected =
          expected(cell, english(row.group(3)), first.get(option), second.get(option));
      if (!expected.isEmpty()) {
        findings.add(
            new Finding(
                page,
                i + 1,
                "%s.%s: %s (expected: %s)".formatted(name, option, row.group(2), expected)));
      }
    }
    missing.stream()
        .sorted()
        .forEach(o -> findings.add(new Finding(page, from, name + " has no row for " + o)));
    return findings;
  }

  private static String english(String cell) {
    String text = cell.strip();
    for (Map.Entry<String, String> word : ENGLISH) {
      text = text.replaceAll(word.getKey(), word.getValue());
    }
    return text;
  }

  /**
   * Returns the text that the cell should contain, or an empty string if it is correct. {@code
   * first} and {@code second} are the option's values in the two variants of {@link
   * Defaults#FACTORIES}.
   */
  private static String expected(
      String cell, String rest, @Nullable Object first, @Nullable Object second) {
    if (!Objects.equals(first, second)) {
      if (!statesValue(cell, first)) {
        return startsWithValue(cell, "required") ? "" : "required";
      }
      boolean both = Defaults.forms(second).stream().anyMatch(cell::contains);
      return both ? "" : "also " + Defaults.form(second);
    }
    IntFunction<Object> nested =
        first == null ? null : Defaults.FACTORIES.get(first.getClass().getSimpleName());
    if (first == null || nested == null) {
      return statesValue(cell, first) ? "" : Defaults.form(first);
    }
    // For a nested configuration, the row must list each value that differs from its defaults.
    Map<String, @Nullable Object> nestedDefaults = Defaults.options(nested.apply(1));
    List<String> unmentioned = new ArrayList<>();
    Defaults.options(first)
        .forEach((option, value) -> {
          if (!Objects.equals(value, nestedDefaults.get(option))
              && Defaults.forms(value).stream().noneMatch((cell + rest)::contains)) {
            unmentioned.add(option + " " + Defaults.form(value));
          }
        });
    boolean same = Defaults.options(first).equals(nestedDefaults);
    return same && !statesValue(cell, first)
        ? Defaults.form(first)
        : String.join(", ", unmentioned);
  }

  private static boolean statesValue(String cell, @Nullable Object value) {
    return Defaults.forms(value).stream().anyMatch(form -> startsWithValue(cell, form));
  }

  /** Allows a remark after the value, but not a unit: "10 s" does not match "10". */
  private static boolean startsWithValue(String cell, String form) {
    return cell.startsWith(form) && cell.substring(form.length()).matches("(?:[,;:]| \\().*|");
  }

  /** Finds public configuration classes that have no table on any English page. */
  static List<Finding> undocumented(List<Text> texts, Set<String> classes) {
    Set<String> withoutTable = new TreeSet<>(classes);
    String libraries = "(?:" + String.join("|", Repository.published()) + ")/src/main/java/.*";
    for (Text text : texts) {
      if (text.name().matches(libraries)) {
        CONFIG.matcher(text.text()).results().forEach(config -> withoutTable.add(config.group(1)));
      }
    }
    for (Text text : texts) {
      if (text.name().endsWith(".md") && !text.name().endsWith(".zh-CN.md")) {
        MARKER
            .matcher(text.text())
            .results()
            .forEach(marker -> withoutTable.remove(marker.group(1)));
      }
    }
    return withoutTable.stream()
        .map(name -> new Finding("docs/reference", 0, "no table marked defaults:" + name))
        .toList();
  }
}
