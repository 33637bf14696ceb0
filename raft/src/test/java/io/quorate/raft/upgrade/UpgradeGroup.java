package io.quorate.raft.upgrade;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;

import io.quorate.harness.Ports;
import io.quorate.harness.Release;
import io.quorate.raft.core.Starts;
import io.quorate.raft.internal.storage.StoredStarts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Raft group of processes, each with the classes of one release, and the steps of an upgrade. */
final class UpgradeGroup implements AutoCloseable {
  private static final String VOTERS = "1,2,3";
  private static final String NO_VOTERS = "0";

  private final Path directory;
  private final String ports;
  private final Map<Long, NodeProcess> running = new ConcurrentHashMap<>();

  /**
   * Creates a group without nodes.
   *
   * @param directory contains {@code node-N} and {@code node-N.log}
   * @param nodes how many nodes it will ever have
   */
  UpgradeGroup(Path directory, int nodes) throws IOException {
    this.directory = directory;
    this.ports = freePorts(nodes);
  }

  private static String freePorts(int count) {
    return Ports.reserve(count).stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /** Waits for a condition, and polls slowly because most probes are requests to a process. */
  static void until(String what, BooleanSupplier is) {
    await(what).pollInterval(Duration.ofMillis(5)).until(is::getAsBoolean);
  }

  Path data(long node) {
    return directory.resolve("node-" + node);
  }

  Path log(long node) {
    return directory.resolve("node-" + node + ".log");
  }

  List<NodeProcess> processes() {
    return List.copyOf(running.values());
  }

  Collection<Long> nodes() {
    return new TreeMap<>(running).keySet();
  }

  NodeProcess node(long node) {
    return requireNonNull(running.get(node), "node");
  }

  /** Starts one of the first three nodes. */
  void start(long node, Release release) throws IOException {
    start(node, release, VOTERS);
  }

  private void start(long node, Release release, String voters) throws IOException {
    List<String> arguments = List.of("" + node, data(node).toString(), voters, ports);
    running.put(node, NodeProcess.start(release, log(node), arguments));
  }

  /**
   * Starts a release on a copy of a node's directory, and returns the recovered status.
   *
   * @param copy the destination of the copy
   */
  NodeProcess.NodeStatus found(long node, Release release, Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(data(node))) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(data(node).relativize(file)));
      }
    }
    Path log = copy.resolveSibling(copy.getFileName() + ".log");
    // Use different ports to isolate the copy from the group.
    List<String> arguments = List.of("" + node, copy.toString(), VOTERS, freePorts(3), "waits");
    try (NodeProcess alone = NodeProcess.start(release, log, arguments)) {
      until("the snapshot in " + copy, () -> alone.status().applied() >= alone.status().base());
      return alone.status();
    }
  }

  /** Closes a node, which transfers its leadership first. */
  void stop(long node) {
    NodeProcess stopped = requireNonNull(running.remove(node), "node");
    try (stopped) {
      String answer = stopped.ask("close");
      if (!answer.equals("done")) {
        throw new IllegalStateException("node %d, close: %s".formatted(node, answer));
      }
    }
  }

  /** Kills a node's process. */
  void kill(long node) {
    requireNonNull(running.remove(node), "node").close();
  }

  /**
   * Restarts a node with another release on the same directory, and waits until it has caught up.
   */
  void replace(long node, Release release) throws IOException {
    stop(node);
    start(node, release);
    awaitCaughtUp(node);
  }

  void awaitCaughtUp(long node) {
    long last = node(leader()).status().last();
    until(
        "node " + node + " has entry " + last,
        () -> node(leader()).status().match(node) >= last || leader() == node);
  }

  /** Waits for a leader, and returns its id. */
  long leader() {
    long[] found = new long[1];
    until(
        "a leader",
        () -> {
          long latest = 0;
          for (long node : nodes()) {
            NodeProcess.NodeStatus seen = node(node).status();
            if (seen.leads() && seen.term() > latest) {
              latest = seen.term();
              found[0] = node;
            }
          }
          return latest > 0;
        });
    return found[0];
  }

  long term() {
    return node(leader()).status().term();
  }

  /** Transfers leadership. */
  void lead(long node) {
    until(
        "node " + node + " leads",
        () -> leader() == node || node(leader()).ask("transfer " + node).equals("done"));
  }

  /**
   * Keeps a node stopped until the leader has compacted the entries that it needs, so that it
   * receives a snapshot.
   */
  void sendSnapshot(long node) throws IOException {
    Release release = node(node).release();
    stop(node);
    int own = hasSnapshot(node) ? 1 : 0; // A local snapshot is restored first.
    long last = node(leader()).status().last();
    until("a log that begins after " + last, () -> node(leader()).status().base() > last);
    start(node, release);
    awaitCaughtUp(node);
    until("a snapshot at node " + node, () -> node(node).status().restored() > own);
  }

  private boolean hasSnapshot(long node) throws IOException {
    try (Stream<Path> files = Files.list(data(node).resolve("snapshots-0"))) {
      return files.anyMatch(file -> file.toString().endsWith(".snapshot"));
    }
  }

  /** Adds a new node, waits until it votes, and removes it. */
  void addAndRemove(long node, Release release) throws IOException {
    start(node, release, NO_VOTERS);
    change("join " + node, VOTERS + "," + node);
    change("remove " + node, VOTERS);
    kill(node);
  }

  private void change(String change, String voters) {
    until(change, () -> node(leader()).ask(change).equals("done"));
    awaitVoters(voters);
  }

  /** Waits until the first three nodes vote, and no other. */
  void awaitVoters() {
    awaitVoters(VOTERS);
  }

  private void awaitVoters(String voters) {
    until("voters " + voters, () -> node(leader()).status().voters().equals(voters));
  }

  /** Waits until all other nodes have stored the last start of a node. */
  void awaitKnown(long node) {
    long boot = starts(node).own().getLast();
    until(
        "peers have recorded the boot of node %d".formatted(node),
        () ->
            nodes().stream()
                .filter(other -> other != node)
                .map(other -> starts(other).others().get(node))
                .allMatch(known -> known != null && known.boot() == boot));
  }

  private Starts starts(long node) {
    try {
      return StoredStarts.in(data(node), 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until a node has logged something. */
  void awaitLine(long node, String text) {
    until("'%s' in the log of node %d".formatted(text, node), () -> !lines(node, text).isEmpty());
  }

  /** Returns the lines of a node's log that match a regular expression. */
  List<String> lines(long node, String expression) {
    Pattern pattern = Pattern.compile(expression);
    try (Stream<String> lines = Files.lines(log(node))) {
      return lines.filter(line -> pattern.matcher(line).find()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Waits until all nodes have applied the log, checks that their states are equal, and returns
   * that state.
   */
  BitSet settled() {
    long last = node(leader()).status().last();
    until(
        "entry " + last + " everywhere",
        () -> processes().stream().allMatch(node -> node.status().applied() >= last));
    List<String> states = processes().stream().map(node -> node.ask("numbers")).distinct().toList();
    if (states.size() != 1) {
      throw new AssertionError("different states: " + states);
    }
    ByteBuffer state = ByteBuffer.wrap(Base64.getDecoder().decode(states.getFirst().substring(5)));
    if (state.getLong() != 0) {
      throw new AssertionError("a number was applied twice");
    }
    return BitSet.valueOf(state);
  }

  @Override
  public void close() {
    running.values().forEach(NodeProcess::close);
  }
}
