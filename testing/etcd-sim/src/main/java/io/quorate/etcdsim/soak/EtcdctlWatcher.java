package io.quorate.etcdsim.soak;

import io.quorate.harness.Command;
import io.quorate.harness.ProcessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code etcdctl watch} on the writers' keys, and collects the revisions that it prints. */
final class EtcdctlWatcher implements AutoCloseable {
  private static final Pattern REVISION = Pattern.compile("\"mod_revision\":(\\d+)");

  private final Path etcdctl;
  private final List<String> endpoints;
  private final ProcessGroup processes = ProcessGroup.guarded();
  private final Queue<Long> revisions = new ConcurrentLinkedQueue<>();
  private volatile long last = 1;

  EtcdctlWatcher(Path etcdctl, List<String> endpoints) {
    this.etcdctl = etcdctl;
    this.endpoints = endpoints;
    Thread.ofPlatform().daemon().name("etcdctl").start(this::watch);
  }

  /** etcdctl exits when its node has no leader; the next one resumes at the following revision. */
  private void watch() {
    try {
      while (true) {
        Command command =
            Command.of(etcdctl, "--endpoints=" + String.join(",", endpoints))
                .with("watch", "--prefix", "-w=json", "w/", "--rev=" + (last + 1))
                .environment(Map.of("ETCDCTL_API", "3"));
        processes.start(command, this::read).onOutputEnd().join();
      }
    } catch (IOException | IllegalStateException closed) {
      // The watcher was closed, or etcdctl could not start. The revisions collected so far are
      // still verified.
    }
  }

  private void read(String line) {
    for (Matcher matcher = REVISION.matcher(line); matcher.find(); ) {
      last = Long.parseLong(matcher.group(1));
      revisions.add(last);
    }
  }

  List<Long> revisions() {
    return List.copyOf(revisions);
  }

  @Override
  public void close() {
    processes.close();
  }
}
