package io.quorate.etcdsim.soak;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorate.core.internal.cli.Usage;
import io.quorate.etcd.api.Event;
import io.quorate.etcd.api.Event.EventType;
import io.quorate.etcdsim.process.Nodes;
import io.quorate.etcdsim.process.Program;
import io.quorate.harness.Installed;
import io.quorate.harness.Picocli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Command line tool that kills the leader of three etcd processes repeatedly. Exit code 0: nothing
 * acknowledged was lost, and watchers have seen each event once.
 */
public final class SoakEtcd {
  private static final int NODES = 3;
  private static final int WRITERS = 4;
  private static final int KILL_SECONDS = 10;
  private static final int RESTART_SECONDS = 2;
  private static final int CATCH_UP_SECONDS = 60;

  private final long seconds;
  private final List<String> violations = new ArrayList<>();

  private static final class Flags {
    @Option(names = "--seconds")
    long seconds = 60;
  }

  private SoakEtcd(long seconds) {
    this.seconds = seconds;
  }

  /** See {@code ./quorate soak --help}. */
  public static void main(String[] arguments) throws Exception {
    Usage usage = new Usage("soak etcd");
    if (usage.printHelpIfAsked(List.of(arguments), System.out)) {
      return;
    }
    long seconds;
    try {
      seconds =
          Picocli.within(
              "--seconds",
              Picocli.parse(new Flags(), List.of(arguments)).seconds,
              0,
              Integer.MAX_VALUE);
    } catch (IllegalArgumentException wrong) {
      System.exit(usage.reject(wrong, System.err));
      return;
    }
    Path directory = Files.createTempDirectory("quorate-soak-");
    System.exit(new SoakEtcd(seconds).run(directory) ? 0 : 1);
  }

  private boolean run(Path directory) throws Exception {
    Optional<Path> etcdctl = Installed.find("etcdctl");
    try (Nodes nodes = Nodes.start(Program.quorate(), NODES, directory, List.of());
        StubWatcher first = new StubWatcher(nodes, 0);
        StubWatcher second = new StubWatcher(nodes, 1);
        LeaseKeepAlive renewal = new LeaseKeepAlive(nodes.endpoints())) {
      renewal.begin();
      EtcdctlWatcher tool =
          etcdctl.isPresent() ? new EtcdctlWatcher(etcdctl.get(), nodes.endpoints()) : null;
      List<Writer> writers = new ArrayList<>();
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        Writer writer = new Writer(nodes.endpoints(), i);
        writers.add(writer);
        threads.add(Thread.ofPlatform().name(writer.key).start(writer));
      }
      int kills = killLeaders(nodes);
      writers.forEach(Writer::stop);
      for (Thread each : threads) {
        each.join();
      }
      verify(nodes, writers, List.of(first, second), tool);
      long acknowledged = writers.stream().mapToLong(each -> each.acknowledged().size()).sum();
      System.out.printf(
          Locale.ROOT,
          "%d kills of the leader, %,d puts acknowledged, %d without an answer%n",
          kills,
          acknowledged,
          writers.stream().mapToLong(Writer::failures).sum());
      System.out.printf(
          Locale.ROOT,
          "watchers: %,d and %,d events with stubs after %d and %d reconnections, %s%n",
          first.events().size(),
          second.events().size(),
          first.reconnections(),
          second.reconnections(),
          tool == null
              ? "no etcdctl"
              : String.format(Locale.ROOT, "%,d with etcdctl", tool.revisions().size()));
      violations.forEach(System.out::println);
      System.out.println(
          violations.isEmpty() ? "sound" : violations.size() + " violations, see " + directory);
      writers.forEach(Writer::close);
      if (tool != null) {
        tool.close();
      }
    }
    return violations.isEmpty();
  }

  private int killLeaders(Nodes nodes) throws IOException, InterruptedException {
    int kills = 0;
    long end = System.nanoTime() + SECONDS.toNanos(seconds);
    while (System.nanoTime() - end < 0) {
      SECONDS.sleep(KILL_SECONDS - RESTART_SECONDS);
      int leader = nodes.leader();
      nodes.kill(leader);
      kills++;
      SECONDS.sleep(RESTART_SECONDS);
      nodes.restart(leader);
    }
    return kills;
  }

  /** Compares writers and watchers with what a new watcher reads from the first revision on. */
  private void verify(
      Nodes nodes, List<Writer> writers, List<StubWatcher> watchers, @Nullable EtcdctlWatcher tool)
      throws IOException, InterruptedException {
    try (StubWatcher all = new StubWatcher(nodes, nodes.leader())) {
      awaitStable(() -> all.events().size());
      List<Event> history = all.events();
      Set<String> written = new HashSet<>();
      for (Event each : history) {
        String key = each.getKv().getKey().toStringUtf8();
        written.add(key + "=" + each.getKv().getValue().toStringUtf8());
        if (key.equals(LeaseKeepAlive.KEY) && each.getType() == EventType.DELETE) {
          violations.add(
              "the lease expired despite keep-alives, at revision "
                  + each.getKv().getModRevision());
        }
      }
      for (Writer writer : writers) {
        for (long value : writer.acknowledged()) {
          if (!written.contains(writer.key + "=" + value)) {
            violations.add("lost: %s=%d was acknowledged".formatted(writer.key, value));
          }
        }
      }
      for (StubWatcher each : watchers) {
        awaitStable(() -> each.events().size());
        if (!each.events().equals(history)) {
          violations.add(
              "a gRPC watcher has seen %d events that differ from the %d in the history"
                  .formatted(each.events().size(), history.size()));
        }
      }
      if (tool != null) {
        awaitStable(() -> tool.revisions().size());
        List<Long> expected =
            history.stream()
                .filter(each -> each.getKv().getKey().toStringUtf8().startsWith("w/"))
                .map(each -> each.getKv().getModRevision())
                .toList();
        if (!tool.revisions().equals(expected)) {
          violations.add(
              "etcdctl has seen %d events that differ from the %d in the history"
                  .formatted(tool.revisions().size(), expected.size()));
        }
      }
    }
  }

  /** Waits until a number has not changed for some seconds. */
  private static void awaitStable(Supplier<Integer> number) throws InterruptedException {
    long end = System.nanoTime() + SECONDS.toNanos(CATCH_UP_SECONDS);
    int last = -1;
    while (System.nanoTime() - end < 0 && last != number.get()) {
      last = number.get();
      TimeUnit.SECONDS.sleep(3);
    }
  }
}
