package io.quorate.twopc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.function.Executable;

/** Captures log output. */
final class Logged {
  private Logged() {}

  /** Returns what is logged while the action runs. */
  static String logOf(Executable action) throws Throwable {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream before = System.err;
    System.setErr(new PrintStream(log, true, UTF_8));
    try {
      action.execute();
    } finally {
      System.setErr(before);
    }
    return log.toString(UTF_8);
  }
}
