package io.quorate.docs;

import io.quorate.docs.TextRules.Text;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that the documentation and the sources use the same names for tables, tests, metrics and
 * log messages. A name is recognized by its syntax or by the header of the table that contains it.
 */
final class NameRules {
  private static final String UNKNOWN = "the sources have no ";

  /** Names that look like Quorate's but belong to other projects. */
  private static final Map<String, String> THIRD_PARTY_NAMES =
      Map.of(
          "client_min_messages", "a setting of PostgreSQL",
          "transaction_timeout", "a setting of PostgreSQL",
          "idle_transaction_timeout", "a setting of MariaDB",
          "wait_timeout", "a setting of MariaDB",
          "mariadb-server-core", "a package of Debian",
          "spring-boot-starter-jdbc", "an artifact of Spring Boot",
          "spring-cloud-context", "an artifact of Spring Cloud",
          "lower_snake_case", "a naming convention",
          "error.type", "an attribute of OpenTelemetry's semantic conventions");

  /**
   * Matches a table or column (snake case), a mutant or invariant (kebab case), or a test class.
   */
  private static final Pattern NAME =
      Pattern.compile("[a-z][a-z0-9]*(?:_[a-z0-9]+)+|[a-z]+(?:-[a-z]+){2,}|[A-Z]\\w*Test");

  private static final Pattern QUERY = Pattern.compile("(?i)(?:select|insert|update|delete) .*");
  private static final Pattern WORD = Pattern.compile("(\\w+(?:-\\w+)*)");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern HEADER =
      Pattern.compile(
          "\\| (?:(?<table>table|表)|(?<log>log line|日志行)"
              + "|(?<telemetry>metric|attribute|event|指标|属性|事件)) \\|.*");

  private static final Pattern CREATE =
      Pattern.compile("(?ms)^create table if not exists (\\S+) \\((.*?)^\\)");
  private static final Pattern COLUMN = Pattern.compile("(?m)^  (?!primary key)(\\w+) ");

  /** Matches the prefix that a factory method prepends to metric names. */
  private static final Pattern PREFIX = Pattern.compile("\"(quorate\\.\\w+\\.)\" \\+ name");

  private static final Pattern METRIC =
      Pattern.compile("(?:[^t]\\(|\\bmeter,)\\s*\"([a-z][a-z_.]*[a-z])\"");
  private static final Pattern ATTRIBUTE =
      Pattern.compile("\"(quorate\\.(?:tx|raft)\\.[a-z_.]+[a-z])\"");

  /** Matches the event text of a logged warning or error, up to its keys and values. */
  private static final Pattern WARNING =
      Pattern.compile("LOG\\s*\\.(?:warn|error)\\(\\s*\"([\\w. -]*?\\w)(?=:| \\{| \\w+=|\")");

  /** Captures a metric's prefix and last segment, which form its abbreviated name. */
  private static final Pattern SHORT = Pattern.compile("(quorate\\.\\w+\\.).*(\\.\\w+)");

  private final Set<String> words = new HashSet<>(THIRD_PARTY_NAMES.keySet());
  private final Map<String, List<String>> columns = new TreeMap<>();
  private final Set<String> telemetry = new HashSet<>();
  private final StringBuilder librarySources = new StringBuilder();

  /** Collects the names from all files of the repository. */
  NameRules(List<Text> texts) {
    words.addAll(CommandRules.mutants());
    List<String> published = Repository.published().stream().map(m -> m + "/src/main/").toList();
    for (Text text : texts) {
      // Skip the pages, and the tests of these rules, which use invalid names on purpose.
      if (text.name().endsWith(".md") || text.name().startsWith("docs/src/test/")) {
        continue;
      }
      words.addAll(groups(WORD, text.text()));
      if (published.stream().anyMatch(text.name()::startsWith)) {
        collectNames(text.text());
      }
    }
    words.addAll(columns.keySet());
  }

  private void collectNames(String text) {
    // Substitute the default table prefix and barrier table name.
    String sql = text.replace("${prefix}", "tx_").replace("${table}", "tx_barrier");
    for (MatchResult table : CREATE.matcher(sql).results().toList()) {
      columns.put(table.group(1), groups(COLUMN, table.group(2)));
    }
    for (String prefix : groups(PREFIX, text)) {
      groups(METRIC, text).forEach(name -> telemetry.add(prefix + name));
    }
    telemetry.addAll(groups(ATTRIBUTE, text));
    librarySources.append(text.replaceAll("\"\\s*\\+ \"", ""));
  }

  private static List<String> groups(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  /** Finds names on a page that do not occur in the sources, ignoring citations. */
  List<Finding> check(Text whole) {
    Text page = TextRules.withoutCitations(whole);
    List<Finding> findings = new ArrayList<>();
    for (CodeOnPage code : CodeOnPage.of(page)) {
      boolean sql = code.language().equals("sql") || QUERY.matcher(code.text()).matches();
      if (sql || (code.isInline() && NAME.matcher(code.text()).matches())) {
        groups(WORD, code.text().replaceAll("'[^']*'", "")).stream()
            .filter(name -> !words.contains(name))
            .forEach(name -> findings.add(new Finding(page.name(), code.line(), UNKNOWN + name)));
      }
    }
    String prefix = prefix(page);
    Matcher header = HEADER.matcher("");
    List<String> lines = page.text().lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!lines.get(i).startsWith("|")) {
        header.reset("");
      } else if (!header.matches()) {
        header.reset(lines.get(i));
      } else {
        String[] cells = lines.get(i).split("(?<!\\\\)\\|");
        for (String problem : checkRow(header, cells, prefix)) {
          findings.add(new Finding(page.name(), i + 1, problem));
        }
      }
    }
    return findings;
  }

  private List<String> checkRow(Matcher header, String[] cells, String prefix) {
    List<String> problems = new ArrayList<>();
    List<String> names = groups(SPAN, cells[1]);
    for (String name : names) {
      if (header.group("log") != null) {
        // The last word may be a log argument. A single word may be an alternative value of that
        // argument.
        String text = '"' + name.replaceFirst("( …|=).*", "");
        if (!words.contains(name)
            && librarySources.indexOf(text) < 0
            && librarySources.indexOf(text.replaceFirst(" \\S+$", " {}")) < 0) {
          problems.add(UNKNOWN + name);
        }
      } else if (header.group("telemetry") != null) {
        // After "log.base", ".last" stands for "log.last".
        String group = names.getFirst().replaceFirst("\\.[^.]*$", "");
        String full = name.startsWith(".") ? group + name : name;
        if (!prefix.isEmpty()
            && !THIRD_PARTY_NAMES.containsKey(name)
            && !telemetry.contains(full)
            && !telemetry.contains(prefix + full)) {
          problems.add(UNKNOWN + full);
        }
      } else {
        List<String> documented = groups(SPAN, cells[2].replaceAll("[(（][^)）]*[)）]", ""));
        List<String> expected = columns.getOrDefault(name, List.of());
        if (!documented.equals(expected)) {
          problems.add("%s: %s (expected: %s)".formatted(name, documented, expected));
        }
      }
    }
    return problems;
  }

  /** Returns the metric and attribute prefix that a page declares, or an empty string. */
  private static String prefix(Text page) {
    return inline(page).filter(name -> name.matches("quorate\\.\\w+\\.")).findFirst().orElse("");
  }

  private static Stream<String> inline(Text page) {
    return CodeOnPage.of(page).stream().filter(CodeOnPage::isInline).map(CodeOnPage::text);
  }

  /** Finds tables, warnings, metrics and attributes that none of the pages mentions. */
  List<Finding> undocumented(String where, List<Text> pages) {
    Set<String> documented = new HashSet<>();
    for (Text page : pages) {
      String prefix = prefix(page);
      inline(page).forEach(name -> documented.addAll(List.of(name, prefix + name)));
    }
    // A page may abbreviate "log.last" to ".last", and may quote a warning with its arguments.
    Set<String> names = new TreeSet<>(groups(WARNING, librarySources.toString()));
    names.removeIf(name -> documented.stream().anyMatch(span -> span.startsWith(name)));
    Stream.concat(columns.keySet().stream(), telemetry.stream())
        .filter(name ->
            !documented.contains(name)
                && !documented.contains(SHORT.matcher(name).replaceAll("$1$2")))
        .forEach(names::add);
    return names.stream().map(name -> new Finding(where, 0, "no page mentions " + name)).toList();
  }
}
