package io.quorate.docs;

import static io.quorate.docs.CodeOnPage.INLINE;

import io.quorate.docs.TextRules.Text;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commands on pages can be given as they stand there. What exists is read from the commands' help
 * texts, the poms and the sources.
 */
final class CommandRules {
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|[^\\s'\"])+");
  private static final Pattern HELP_FILE = Pattern.compile(".*/META-INF/quorate/help/(\\w+)\\.txt");
  private static final Pattern COMMAND = Pattern.compile("(?m)^  ([a-z]+) .*  \\S");
  private static final Pattern PROPERTY = Pattern.compile("-D(quorate\\.[\\w.]+).*");
  private static final Set<String> SHELLS = Set.of("sh", "console", INLINE);

  /** By command of the launcher, what {@code --help} prints. */
  private final Map<String, String> helps = new HashMap<>();

  private final Map<String, String> texts;
  private final String poms;
  private final String sources;

  CommandRules(List<Text> all) {
    texts = all.stream().collect(Collectors.toMap(Text::name, Text::text));
    poms = joined(all, "pom.xml");
    sources = joined(all, ".java");
    for (Text text : all) {
      Matcher file = HELP_FILE.matcher(text.name());
      if (file.matches()) {
        helps.put(file.group(1), text.text());
      }
    }
    COMMAND
        .matcher(helps.getOrDefault("quorate", ""))
        .results()
        .forEach(line -> helps.putIfAbsent(line.group(1), line.group()));
  }

  /** The names of the mistakes that {@code .ci/drill} makes. */
  static List<String> mutants() {
    String[] patches = House.ROOT.resolve("testing/mutants").toFile().list();
    return patches == null
        ? List.of()
        : Stream.of(patches).map(patch -> patch.replace(".patch", "")).toList();
  }

  private static String joined(List<Text> all, String ending) {
    return all.stream()
        // The tests of these rules name what does not exist.
        .filter(text -> text.name().endsWith(ending) && !text.name().startsWith("docs/src/test/"))
        .map(Text::text)
        .collect(Collectors.joining("\n"));
  }

  /** What cannot be given as it stands there. */
  List<Finding> wrong(Text page) {
    List<Finding> findings = new ArrayList<>();
    for (CodeOnPage code : CodeOnPage.of(page)) {
      if (SHELLS.contains(code.language())) {
        long line = code.line();
        for (String command : code.text().split("(?<!\\\\)\\n", -1)) {
          for (String wrong : wrong(words(command), code.isInline())) {
            findings.add(new Finding(page.name(), line, wrong));
          }
          line += 1 + command.chars().filter(c -> c == '\n').count();
        }
      }
    }
    return findings;
  }

  private static List<String> words(String command) {
    List<String> words = new ArrayList<>();
    Matcher word = WORD.matcher(command.replace("\\\n", " ").replaceFirst("^\\$ ", ""));
    while (word.find() && !word.group().startsWith("#")) {
      words.add(word.group());
    }
    return words;
  }

  private List<String> wrong(List<String> words, boolean inline) {
    if (words.isEmpty()) {
      return List.of();
    }
    List<String> wrong = new ArrayList<>();
    String first = words.getFirst();
    List<String> rest = words.subList(1, words.size());
    if (first.matches("(\\./|bin/)quorate") && !rest.isEmpty()) {
      launcher(rest, wrong);
    } else if (first.equals("./mvnw")) {
      maven(rest, wrong);
    } else if (first.startsWith(".ci/")) {
      script(first, rest, wrong);
    }
    for (String word : words) {
      Matcher property = PROPERTY.matcher(word);
      if (property.matches() && !reads(property.group(1))) {
        wrong.add("nothing reads " + property.group(1));
      }
      if ((!inline || first.equals("curl"))
          && word.matches("[^'\"]*(?:://|localhost)[^'\"]*\\?.*")) {
        wrong.add(word + " (expected: in quotes, some shells refuse an open ?)");
      }
    }
    return wrong;
  }

  private boolean reads(String property) {
    return sources.contains('"' + property + '"') || poms.contains("<" + property + ">");
  }

  private void launcher(List<String> words, List<String> wrong) {
    String command = words.getFirst();
    String help = helps.get(command);
    if (help == null) {
      if (!command.startsWith("-") && !command.equals("COMMAND")) {
        wrong.add("./quorate has no command " + command);
      }
      return;
    }
    // What may follow: "./quorate wal dump|verify", or a list of names.
    Set<String> names =
        Pattern.compile("(?m)(?:quorate " + command + " |^  )([a-z]+)\\b")
            .matcher(help)
            .results()
            .map(name -> name.group(1))
            .collect(Collectors.toSet());
    if (!names.isEmpty() && words.size() > 1 && words.get(1).matches("[a-z|]+")) {
      for (String name : words.get(1).split("\\|")) {
        if (!names.contains(name)) {
          wrong.add("./quorate %s has no %s".formatted(command, name));
        }
      }
    }
    options("./quorate " + command, help, words, wrong);
  }

  private static void options(String of, String help, List<String> words, List<String> wrong) {
    for (String word : words) {
      String option = word.replaceFirst("=.*", "");
      if (option.matches("--[a-z-]+")
          && !option.equals("--help")
          && !Pattern.compile(option + "(?![\\w-])").matcher(help).find()) {
        wrong.add(of + " has no option " + option);
      }
    }
  }

  private void maven(List<String> words, List<String> wrong) {
    List<String> modules = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals("-pl") && i + 1 < words.size()) {
        modules.addAll(List.of(words.get(i + 1).split(",")));
      }
    }
    for (String module : modules) {
      if (!module.equals(".") && !texts.containsKey(module + "/pom.xml")) {
        wrong.add("no module " + module);
      }
    }
    for (String word : words) {
      if (word.startsWith("-P")
          && !Stream.of(word.substring(2).split(","))
              .allMatch(id -> poms.contains("<id>" + id + "</id>"))) {
        wrong.add("no profile " + word.substring(2));
      } else if (word.startsWith("-Dtest=")) {
        String test = word.substring("-Dtest=".length()).replace("'", "").replaceFirst("#.*", "");
        String path = "/src/test/java/.*/" + test.replace("*", "\\w*") + "\\.java";
        if (texts.keySet().stream()
            .noneMatch(name -> name.matches("(?:" + String.join("|", modules) + ")" + path))) {
          wrong.add("no test %s in %s".formatted(test, modules));
        }
      }
    }
  }

  private void script(String script, List<String> words, List<String> wrong) {
    String text = texts.get(script);
    if (text == null) {
      if (!Files.exists(House.ROOT.resolve(script))) {
        wrong.add("no file " + script);
      }
      return;
    }
    options(script, text, words, wrong);
    if (script.equals(".ci/drill")) {
      words.stream()
          .filter(mutant -> mutant.matches("[a-z][a-z-]+"))
          .filter(mutant -> !mutants().contains(mutant))
          .forEach(mutant -> wrong.add("no mutant " + mutant));
    }
  }
}
