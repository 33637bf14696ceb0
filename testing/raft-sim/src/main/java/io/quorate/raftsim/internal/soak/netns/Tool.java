package io.quorate.raftsim.internal.soak.netns;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Runs short system commands. */
final class Tool {
  private static final int SECONDS_MAX = 20;

  private Tool() {}

  /** Runs a command without input; see {@link #run(List, String)}. */
  static String run(String... command) throws IOException {
    return run(List.of(command), "");
  }

  /**
   * Runs a command, and waits for its end, even if this thread is interrupted.
   *
   * @param input its standard input
   * @return its output
   * @throws IOException if it does not exist, does not end in time, or exits with a code other than
   *     0
   */
  static String run(List<String> command, String input) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(US_ASCII));
    } catch (IOException e) {
      // It ended before it had read everything; its exit code shows whether that is an error.
    }
    String output;
    try {
      output =
          CompletableFuture.supplyAsync(() -> output(process))
              .thenCombine(process.onExit(), (text, ended) -> text)
              .orTimeout(SECONDS_MAX, TimeUnit.SECONDS)
              .join();
    } catch (CompletionException e) {
      process.destroyForcibly();
      throw new IOException(
          "%s: timed out after %d s".formatted(commandLine(command), SECONDS_MAX), e);
    }
    if (process.exitValue() != 0) {
      throw new IOException("%s: %s".formatted(commandLine(command), output));
    }
    return output;
  }

  private static String output(Process process) {
    try {
      return new String(process.getInputStream().readAllBytes(), US_ASCII).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String commandLine(List<String> command) {
    return String.join(" ", command);
  }
}
