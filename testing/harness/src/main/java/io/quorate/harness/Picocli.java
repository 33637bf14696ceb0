package io.quorate.harness;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Configures picocli for the commands that are not part of a library, with the syntax and the
 * messages of the libraries' own tools.
 */
public final class Picocli {
  private Picocli() {}

  /**
   * Fills the annotated fields of {@code options}, and returns it.
   *
   * @throws IllegalArgumentException naming the argument that is wrong, and the rule
   */
  public static <T> T parse(T options, List<String> arguments) {
    try {
      new CommandLine(options)
          .setOverwrittenOptionsAllowed(true)
          .setExpandAtFiles(false)
          .setPosixClusteredShortOptionsAllowed(false)
          .parseArgs(arguments.toArray(String[]::new));
      return options;
    } catch (ParameterException e) {
      throw new IllegalArgumentException(describe(e), e);
    }
  }

  private static String describe(ParameterException mistake) {
    if (mistake instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      // Without its value, which may be a password.
      return word.startsWith("--")
          ? word.split("=", 2)[0] + ": unknown option"
          : word + ": unexpected argument";
    }
    if (mistake instanceof MissingParameterException missing
        && missing.getMissing().getFirst() instanceof OptionSpec option) {
      return option.longestName() + ": missing (expected: a value)";
    }
    if (mistake.getArgSpec() instanceof OptionSpec option) {
      String rule = option.typeInfo().isBoolean() ? "one of true, false" : "a whole number";
      return "%s: %s (expected: %s)".formatted(option.longestName(), mistake.getValue(), rule);
    }
    return String.valueOf(mistake.getMessage());
  }

  /** Returns the value of a numeric option if it is within inclusive bounds. */
  public static long within(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s: %d (expected: a whole number, %d..%d)".formatted(option, value, min, max));
    }
    return value;
  }
}
