package io.quorate.labs;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The events of one run, up to its first mistake. */
final class Trace {
  private final List<String> lines = new ArrayList<>();
  private @Nullable String mistake;

  /** Ends a check. Its message is the whole report for the reader. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    Failure(List<String> lines, String mistake) {
      super(
          lines.stream().map(line -> "  " + line + "\n").collect(joining())
              + "\nFAILED: "
              + mistake);
    }
  }

  void add(String line) {
    if (mistake == null) {
      lines.add(line);
    }
  }

  /**
   * Records a mistake without throwing, because a simulator would take an exception for a fault.
   */
  void expect(boolean holds, String otherwise) {
    if (!holds && mistake == null) {
      mistake = otherwise;
    }
  }

  List<String> lines() {
    return lines;
  }

  @Nullable String mistake() {
    return mistake;
  }

  void requireCorrect() {
    if (mistake != null) {
      throw new Failure(lines, mistake);
    }
  }

  /** Describes an exception by the line of the reader's program that it came from. */
  static String describe(Throwable thrown) {
    return thrown
        + Stream.of(thrown.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith(Compilation.PACKAGE))
            .findFirst()
            .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
            .orElse("");
  }
}
