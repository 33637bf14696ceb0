package io.quorate.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.Collectors;

/**
 * The last lines that a process printed, without stack frames, for an error message. Thread-safe.
 */
final class OutputTail {
  private static final int LINES_MAX = 20;
  private static final int READ_BYTES_MAX = 64 * 1024;

  private final Queue<String> lines = new ArrayBlockingQueue<>(LINES_MAX);

  /** Reads the end of a log file. */
  static OutputTail of(Path log) {
    OutputTail tail = new OutputTail();
    try (InputStream input = Files.newInputStream(log)) {
      input.skipNBytes(Math.max(0, Files.size(log) - READ_BYTES_MAX));
      new String(input.readAllBytes(), UTF_8).lines().forEach(tail::add);
    } catch (IOException unreadable) {
      tail.add("its log cannot be read: " + unreadable);
    }
    return tail;
  }

  void add(String line) {
    if (line.isBlank() || line.startsWith("\tat ") || line.startsWith("\t... ")) {
      return;
    }
    while (!lines.offer(line)) {
      lines.poll();
    }
  }

  /** Returns the lines, each indented and after a line break. */
  @Override
  public String toString() {
    return lines.stream().map(line -> "\n  " + line).collect(Collectors.joining());
  }
}
