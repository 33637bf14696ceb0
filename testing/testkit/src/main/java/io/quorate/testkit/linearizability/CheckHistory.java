package io.quorate.testkit.linearizability;

import io.quorate.core.internal.Internal;
import io.quorate.core.internal.cli.Arguments;
import io.quorate.core.internal.cli.Usage;
import io.quorate.testkit.linearizability.Operation.Outcome;
import io.quorate.testkit.linearizability.Verdict.Linearizable;
import io.quorate.testkit.linearizability.Verdict.Undecided;
import io.quorate.testkit.linearizability.Verdict.Violation;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command-line tool that checks history files ({@link HistoryReader}) for linearizability against
 * the {@link Register} model, and prints a verdict for each.
 *
 * <pre>
 *   FILE... [--html OUT]   OUT: a picture of the first violation
 * </pre>
 *
 * <p>The exit code is the first that applies: 1 if a history is not linearizable, 2 for an
 * unreadable file or invalid arguments, 3 if a search reached its limit, and otherwise 0.
 *
 * @hidden
 */
@Internal
public final class CheckHistory {
  static final int LINEARIZABLE = 0;
  static final int VIOLATION = 1;
  static final int INVALID_INPUT = 2;
  static final int UNDECIDED = 3;

  /** The step budget for shrinking a violation before it is printed. */
  private static final long SHRINK_STEPS_MAX = 20_000_000;

  private static final int SHOWN_MAX = 20;

  private final PrintStream out;
  private final PrintStream err;
  private final Linearizability<?> linearizability;
  private @Nullable Path html;
  private boolean violated;
  private boolean hasInvalidInput;
  private boolean undecided;

  private CheckHistory(
      PrintStream out, PrintStream err, Linearizability<?> linearizability, @Nullable Path html) {
    this.out = out;
    this.err = err;
    this.linearizability = linearizability;
    this.html = html;
  }

  /** Runs the tool and ends the process with its exit code. */
  public static void main(String[] args) {
    System.exit(run(args, System.out, System.err, Linearizability.of(new Register())));
  }

  /**
   * Runs the tool.
   *
   * @return the exit code
   */
  static int run(
      String[] args, PrintStream out, PrintStream err, Linearizability<?> linearizability) {
    Usage usage = new Usage("history check");
    if (usage.printHelpIfAsked(List.of(args), out)) {
      return LINEARIZABLE;
    }
    try {
      Arguments parsed = Arguments.parse(List.of(args), List.of("--html"), List.of()).eachOnce();
      List<Path> files = parsed.expect("FILE...").stream().map(Path::of).toList();
      Path html = parsed.value("--html").map(Path::of).orElse(null);
      return new CheckHistory(out, err, linearizability, html).run(files);
    } catch (IllegalArgumentException e) {
      return usage.reject(e, err);
    }
  }

  private int run(List<Path> files) {
    for (Path file : files) {
      try {
        check(file);
      } catch (HistoryFormatException notAHistory) {
        hasInvalidInput = true;
        err.println(file + ": " + notAHistory.getMessage());
      } catch (IOException unreadable) {
        hasInvalidInput = true;
        err.println(file + ": cannot be read or written: " + unreadable);
      }
    }
    if (violated) {
      return VIOLATION;
    }
    return hasInvalidInput ? INVALID_INPUT : undecided ? UNDECIDED : LINEARIZABLE;
  }

  private void check(Path file) throws IOException {
    History history = HistoryReader.read(file, linearizability.model());
    String counts =
        "%d operations, %d of unknown outcome, %d failed and left out"
            .formatted(
                history.operations().size(),
                history.count(Outcome.UNKNOWN),
                history.count(Outcome.FAILED));
    switch (linearizability.check(history)) {
      case Linearizable found ->
          out.printf(
              "%s: linearizable: %s, %d keys, %d steps%n",
              file, counts, found.orders().size(), found.steps());
      case Undecided open -> {
        undecided = true;
        out.printf("%s: undecided, the search reached a limit: %s%n", file, counts);
        open.reached()
            .forEach((key, limit) -> out.println("  " + Values.shown(key) + ": " + limit));
      }
      case Violation violation -> {
        violated = true;
        out.printf("%s: violation: %s%n", file, counts);
        out.println(violation);
        list(linearizability.stepsMax(SHRINK_STEPS_MAX).shrink(violation));
        draw(file, violation);
      }
    }
  }

  private void list(Violation smaller) {
    out.printf(
        "of which these %d operations alone are a violation:%n", smaller.operations().size());
    smaller.operations().stream().limit(SHOWN_MAX).forEach(each -> out.println("  " + each));
    if (smaller.operations().size() > SHOWN_MAX) {
      out.printf("  … and %d more%n", smaller.operations().size() - SHOWN_MAX);
    }
  }

  private void draw(Path file, Violation violation) throws IOException {
    if (html != null) {
      Files.writeString(html, ViolationPage.render(file.toString(), violation));
      out.println("picture: " + html);
      html = null;
    }
  }
}
