package io.quorate.etcdsim.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The revisions that {@code etcdctl watch} prints for the keys of the writers. */
final class ToolWatcher implements AutoCloseable {
  private static final Pattern REVISION = Pattern.compile("\"mod_revision\":(\\d+)");

  private final ProcessBuilder program;
  private final Queue<Long> revisions = new ConcurrentLinkedQueue<>();
  private volatile long last = 1;
  private volatile boolean isOver;
  private volatile Process process;

  ToolWatcher(Path etcdctl, List<String> endpoints) throws IOException {
    program =
        new ProcessBuilder(
                etcdctl.toString(),
                "--endpoints=" + String.join(",", endpoints),
                "watch",
                "--prefix",
                "-w=json",
                "w/",
                "--rev=2")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    program.environment().put("ETCDCTL_API", "3");
    process = program.start();
    Thread.ofPlatform().daemon().name("etcdctl").start(this::read);
  }

  /** The tool ends when its node has no leader: then another one goes on from the next revision. */
  private void read() {
    while (!isOver) {
      try (BufferedReader lines = process.inputReader(UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          Matcher matcher = REVISION.matcher(line);
          while (matcher.find()) {
            last = Long.parseLong(matcher.group(1));
            revisions.add(last);
          }
        }
        program.command().set(program.command().size() - 1, "--rev=" + (last + 1));
        process = program.start();
      } catch (IOException ended) {
        return; // What it has printed so far is compared.
      }
    }
    process.destroy();
  }

  List<Long> revisions() {
    return List.copyOf(revisions);
  }

  @Override
  public void close() {
    isOver = true;
    process.destroy();
  }
}
