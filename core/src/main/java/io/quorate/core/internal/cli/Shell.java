package io.quorate.core.internal.cli;

import java.util.regex.Pattern;

/** Writes the arguments of the commands that messages suggest, so that they can be pasted. */
public final class Shell {
  private static final Pattern LITERAL = Pattern.compile("[\\w./:@%+,-]+");

  private Shell() {}

  /** Returns text as one word of a POSIX shell, in single quotes if it needs them. */
  public static String quote(String text) {
    return LITERAL.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
