package io.quorate.compatibility;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the commands and flags that a release documents in the help text of one command. */
record HelpText(String text) {
  private static final String FLAG = "(--[a-z][a-z0-9-]*)";

  /** These read like common flags, but belong to other subcommands or to npm. */
  private static final String NEVER_ACCEPTED =
      "docs .* --prefix|inventory list --allow-unknown|raft (restore|recover|lost)"
          + " --(timeout|json|cacert|cert|key)";

  /**
   * One form of a command.
   *
   * @param command the words after {@code quorate}, such as {@code raft add}
   * @param operands the number of required operands
   * @param flags the flags of this form that are not deprecated, each with a value that passes the
   *     parser's type conversion
   */
  record Synopsis(String command, int operands, List<String> flags) {}

  /**
   * Returns the forms in the first paragraph, one for each alternative such as {@code show|watch}.
   */
  List<Synopsis> synopses() {
    String usage = text.split("\n\n")[0];
    List<Synopsis> all = new ArrayList<>();
    Set<String> flags = new TreeSet<>();
    for (String form : usage.replaceFirst("usage: quorate ", "").split("\n +quorate ")) {
      // Both phrases refer to the options of the preceding form.
      if (!form.contains("the same options") && !form.contains("the options of")) {
        flags.clear();
      }
      flags.addAll(find(FLAG, form));
      if (form.contains("...]") || !usage.contains("...]")) {
        flags.addAll(commonFlags(usage));
      }
      find("(?m)^ +" + FLAG + "(?: [A-Z]+)? +deprecated", text).forEach(flags::remove);
      String required = form.split(" (\\[|--|with )")[0];
      String words = required.split(" [A-Z]")[0];
      int last = words.lastIndexOf(' ') + 1;
      for (String alternative : words.substring(last).split("\\|")) {
        String command = words.substring(0, last) + alternative;
        all.add(
            new Synopsis(
                command,
                find(" ([A-Z])", required).size(),
                flags.stream()
                    .filter(flag -> !(command + " " + flag).matches(NEVER_ACCEPTED))
                    .map(this::withValue)
                    .toList()));
      }
    }
    return all;
  }

  /**
   * Returns the flags that all forms share. Skips paragraphs that only explain the flags of
   * individual forms.
   */
  private List<String> commonFlags(String usage) {
    return Stream.of(text.split("\n\n"))
        .map(paragraph -> find(FLAG, paragraph))
        .filter(flags -> !find(FLAG, usage).containsAll(flags))
        .flatMap(List::stream)
        .toList();
  }

  /** Switches and textual flags both accept {@code true}. */
  private String withValue(String flag) {
    return flag + (find(flag + "([ =][A-Z0-9])", text).isEmpty() ? "=true" : "=1");
  }

  /**
   * Returns the single words that the text lists with a description, such as the names of
   * benchmarks.
   */
  List<String> terms() {
    return find("(?m)^  ([a-z]+)  ", text);
  }

  private static List<String> find(String regex, String within) {
    return Pattern.compile(regex).matcher(within).results().map(found -> found.group(1)).toList();
  }
}
