package io.quorate.core.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.core.internal.Passwords;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The help text of a command, and the one line with which it rejects a mistake.
 *
 * <p>The text is the resource {@code META-INF/quorate/help/COMMAND.txt} of the command's module. As
 * a plain file it can also be printed by the launcher, before anything is built.
 *
 * @param command the words after {@code quorate}, such as {@code wal} or {@code sim raft}
 */
public record Usage(String command) {
  /** The exit code after a mistake on the command line. */
  public static final int MISTAKE = 2;

  private String topic() {
    return command.split(" ", 2)[0];
  }

  /** Returns the help text. */
  public String help() {
    String name = "/META-INF/quorate/help/" + topic() + ".txt";
    try (InputStream text = Usage.class.getResourceAsStream(name)) {
      if (text == null) {
        throw new IllegalStateException(name + ": not on the class path");
      }
      return new String(text.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prints the help text if the arguments ask for it, and returns whether they do. */
  public boolean printHelpIfAsked(List<String> arguments, PrintStream out) {
    boolean asked =
        arguments.stream()
            .takeWhile(word -> !word.equals("--"))
            .anyMatch(word -> word.equals("--help") || word.equals("-h"));
    if (asked) {
      out.print(help());
    }
    return asked;
  }

  /** Prints a mistake as one line, and returns {@link #MISTAKE}. */
  public int reject(IllegalArgumentException mistake, PrintStream err) {
    String message = Passwords.maskUrlsIn(String.valueOf(mistake.getMessage()));
    err.printf(
        "quorate %s: %s; usage: quorate %s --help%n",
        command, message.replaceAll("\\R|\\p{Cntrl}", " "), topic());
    return MISTAKE;
  }
}
