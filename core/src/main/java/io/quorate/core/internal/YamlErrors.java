package io.quorate.core.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the values of a YAML file out of error messages. A password that lacks its quotes or the
 * space before it is parsed as an alias, a tag or a part of a key.
 */
public final class YamlErrors {
  /**
   * The beginnings of SnakeYAML's messages, up to where they quote the source. With an allowlist, a
   * message that another version adds cannot reveal anything.
   */
  private static final Pattern WITHOUT_SOURCE =
      Pattern.compile(
          String.join(
              "|",
              "found undefined (alias|tag handle)",
              "found unknown escape character",
              "found unexpected (end of stream|document separator)",
              "expected [^()]+?(?=, but (found|got))",
              "could not find expected ':'",
              "(mapping keys|mapping values|sequence entries) are not allowed here",
              "special characters are not allowed",
              "unexpected character",
              "but found another document",
              "Non scalar key is detected",
              "Number of aliases for non-scalar nodes exceeds the specified max=\\d+",
              "The incoming YAML document exceeds the limit: \\d+ code points"));

  private static final Pattern AFTER_NAME = Pattern.compile("(?s)[^\\p{L}\\p{N}_./\\[\\]-].*");

  private YamlErrors() {}

  /** Returns the parser's description of a problem without the source text that it quotes. */
  public static String problem(@Nullable String description) {
    String text = String.valueOf(description);
    if (text.contains("(TAB)")) {
      return "a tab";
    }
    if (text.contains("cannot start any token")) {
      return "a character that needs quotes";
    }
    Matcher safe = WITHOUT_SOURCE.matcher(text);
    return safe.lookingAt() ? safe.group() : "a syntax error";
  }

  /**
   * Names the invisible character that probably caused a syntax error, with the rule it breaks.
   *
   * @param line the line that the parser reported, counted from 0
   */
  public static Optional<String> wrongWhitespace(String text, int line) {
    if (line(text, line).contains("\t")) {
      return Optional.of("a tab (expected: spaces)");
    }
    // The parser may report a no-break space only on the following line.
    return (line(text, line - 1) + line(text, line)).contains("\u00A0")
        ? Optional.of("a no-break space (expected: a space)")
        : Optional.empty();
  }

  /** Returns a line without its quoted text and its comment, where any whitespace is legal. */
  private static String line(String text, int number) {
    String line = number < 0 ? "" : text.lines().skip(number).findFirst().orElse("");
    return line.replaceAll("\"[^\"]*\"|'[^']*'|(^|\\s)#.*", "_").stripTrailing();
  }

  /** Cuts a key where a value may begin, such as at a colon, an equals sign or a space. */
  public static String key(String key) {
    return AFTER_NAME.matcher(key).replaceFirst("…");
  }
}
