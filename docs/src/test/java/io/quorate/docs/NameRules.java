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
 * Names on pages are those of the sources. A name is known by its form, or by the header of the
 * table in which it stands.
 */
final class NameRules {
  private static final String UNKNOWN = "the sources have no ";

  /** Names of others, in the same forms. */
  private static final Map<String, String> FOREIGN =
      Map.of(
          "synchronous_standby_names", "a setting of PostgreSQL",
          "transaction_timeout", "a setting of PostgreSQL",
          "idle_transaction_timeout", "a setting of MariaDB",
          "wait_timeout", "a setting of MariaDB",
          "mariadb-server-core", "a package of Debian",
          "spring-boot-starter-jdbc", "an artifact of Spring Boot",
          "spring-cloud-context", "an artifact of Spring Cloud",
          "lower_snake_case", "a way to write names",
          "error.type", "an attribute of OpenTelemetry's semantic conventions");

  /** A table or column; a known mistake or an invariant; a test. */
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

  /** Metrics are made by methods that put a prefix before their first string. */
  private static final Pattern PREFIX = Pattern.compile("\"(quorate\\.\\w+\\.)\" \\+ name");

  private static final Pattern METRIC =
      Pattern.compile("(?:[^t]\\(|\\bmeter,)\\s*\"([a-z][a-z_.]*[a-z])\"");
  private static final Pattern ATTRIBUTE =
      Pattern.compile("\"(quorate\\.(?:tx|raft)\\.[a-z_.]+[a-z])\"");

  /** A line for operators: first what happened, then keys and values. */
  private static final Pattern WARNING =
      Pattern.compile("LOG\\s*\\.(?:warn|error)\\(\\s*\"([\\w. -]*?\\w)(?=:| \\{| \\w+=|\")");

  private static final Pattern SHORT = Pattern.compile("(quorate\\.\\w+\\.).*(\\.\\w+)");

  private final Set<String> words = new HashSet<>(FOREIGN.keySet());
  private final Map<String, List<String>> columns = new TreeMap<>();
  private final Set<String> telemetry = new HashSet<>();
  private final StringBuilder product = new StringBuilder();

  /** Learns the names from all files of the checkout. */
  NameRules(List<Text> texts) {
    words.addAll(CommandRules.mutants());
    List<String> published = House.published().stream().map(m -> m + "/src/main/").toList();
    for (Text text : texts) {
      // The tests of these rules name what does not exist.
      if (text.name().endsWith(".md") || text.name().startsWith("docs/src/test/")) {
        continue;
      }
      words.addAll(groups(WORD, text.text()));
      if (published.stream().anyMatch(text.name()::startsWith)) {
        learn(text.text());
      }
    }
    words.addAll(columns.keySet());
  }

  private void learn(String text) {
    // The defaults of the two options that name tables.
    String sql = text.replace("${prefix}", "tx_").replace("${table}", "tx_barrier");
    for (MatchResult table : CREATE.matcher(sql).results().toList()) {
      columns.put(table.group(1), groups(COLUMN, table.group(2)));
    }
    for (String prefix : groups(PREFIX, text)) {
      groups(METRIC, text).forEach(name -> telemetry.add(prefix + name));
    }
    telemetry.addAll(groups(ATTRIBUTE, text));
    product.append(text.replaceAll("\"\\s*\\+ \"", ""));
  }

  private static List<String> groups(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }

  /** Names that the sources do not have, outside citations. */
  List<Finding> wrong(Text whole) {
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
        for (String wrong : row(header, cells, prefix)) {
          findings.add(new Finding(page.name(), i + 1, wrong));
        }
      }
    }
    return findings;
  }

  private List<String> row(Matcher header, String[] cells, String prefix) {
    List<String> wrong = new ArrayList<>();
    List<String> names = groups(SPAN, cells[1]);
    for (String name : names) {
      if (header.group("log") != null) {
        // The code may fill in the last word; a word alone may be another value of the line before.
        String text = '"' + name.replaceFirst("( …|=).*", "");
        if (!words.contains(name)
            && product.indexOf(text) < 0
            && product.indexOf(text.replaceFirst(" \\S+$", " {}")) < 0) {
          wrong.add(UNKNOWN + name);
        }
      } else if (header.group("telemetry") != null) {
        // After "log.base", ".last" stands for "log.last".
        String group = names.getFirst().replaceFirst("\\.[^.]*$", "");
        String full = name.startsWith(".") ? group + name : name;
        if (!prefix.isEmpty()
            && !FOREIGN.containsKey(name)
            && !telemetry.contains(full)
            && !telemetry.contains(prefix + full)) {
          wrong.add(UNKNOWN + full);
        }
      } else {
        List<String> told = groups(SPAN, cells[2].replaceAll("[(（][^)）]*[)）]", ""));
        List<String> expected = columns.getOrDefault(name, List.of());
        if (!told.equals(expected)) {
          wrong.add("%s: %s (expected: %s)".formatted(name, told, expected));
        }
      }
    }
    return wrong;
  }

  /** What a page says its metrics and attributes begin with; empty where it does not. */
  private static String prefix(Text page) {
    return inline(page).filter(name -> name.matches("quorate\\.\\w+\\.")).findFirst().orElse("");
  }

  private static Stream<String> inline(Text page) {
    return CodeOnPage.of(page).stream().filter(CodeOnPage::isInline).map(CodeOnPage::text);
  }

  /** Tables, warnings, metrics and attributes of the libraries that none of these pages names. */
  List<Finding> untold(String where, List<Text> pages) {
    Set<String> told = new HashSet<>();
    for (Text page : pages) {
      String prefix = prefix(page);
      inline(page).forEach(name -> told.addAll(List.of(name, prefix + name)));
    }
    // On a page, ".last" after "log.base" is "log.last", and a warning may go on.
    Set<String> names = new TreeSet<>(groups(WARNING, product.toString()));
    names.removeIf(name -> told.stream().anyMatch(span -> span.startsWith(name)));
    Stream.concat(columns.keySet().stream(), telemetry.stream())
        .filter(
            name -> !told.contains(name) && !told.contains(SHORT.matcher(name).replaceAll("$1$2")))
        .forEach(names::add);
    return names.stream().map(name -> new Finding(where, 0, "no page names " + name)).toList();
  }
}
