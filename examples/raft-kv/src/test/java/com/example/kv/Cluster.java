package com.example.kv;

import static com.example.kv.Processes.check;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Three processes of the packaged server on loopback, addressed by their ordinals. */
final class Cluster implements AutoCloseable {
  static final int SIZE = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final List<Integer> ports = Processes.freePorts(2 * SIZE);
  private final Process[] processes = new Process[SIZE];
  private final Map<String, String> settings;

  Cluster(Map<String, String> overrides) throws IOException {
    settings = new HashMap<>(overrides);
    settings.put("KV_PEERS", String.join(",", address(0), address(1), address(2)));
    settings.put("KV_BOOTSTRAP", "true");
    for (int node = 0; node < SIZE; node++) {
      start(node);
    }
    settings.remove("KV_BOOTSTRAP");
    awaitHealthy();
  }

  String address(int index) {
    return "127.0.0.1:" + ports.get(index);
  }

  Path directory(int node) {
    return Processes.RUN.resolve("kv-" + node);
  }

  void start(int node, String... jvmOptions) throws IOException {
    String directory = Files.createDirectories(directory(node)).toString();
    var environment = new HashMap<>(settings);
    environment.put("KV_ORDINAL", Integer.toString(node));
    environment.put("KV_DIRECTORY", directory);
    environment.put("KV_ADDRESS", address(node));
    environment.put("KV_API_PORT", ports.get(SIZE + node).toString());
    environment.put("ROCKSDB_SHAREDLIB_DIR", directory);
    var command =
        new ArrayList<>(List.of(Processes.JAVA, "-Xmx256m", "-XX:+ExitOnOutOfMemoryError"));
    command.addAll(List.of(jvmOptions));
    command.addAll(
        List.of("-Dorg.slf4j.simpleLogger.showDateTime=true", "-jar", "target/raft-kv.jar"));
    processes[node] = Processes.start("kv-" + node, environment, command);
  }

  /** Sends SIGKILL. */
  void kill(int node) throws InterruptedException {
    check(processes[node].isAlive(), "kv-" + node + " has exited by itself");
    processes[node].destroyForcibly().waitFor();
  }

  /** Sends SIGTERM. */
  void stop(int node) throws InterruptedException {
    processes[node].destroy();
    check(
        processes[node].waitFor(30, SECONDS) && processes[node].exitValue() == 143,
        "kv-" + node + " did not shut down cleanly");
  }

  void wipe(int node) throws IOException {
    try (var files = Files.walk(directory(node))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  KvClient client() {
    return new KvClient(List.of(address(SIZE), address(SIZE + 1), address(SIZE + 2)), TIMEOUT);
  }

  /** Returns a client whose reads are served from one node's store. */
  KvClient client(int node) {
    return new KvClient(List.of(address(SIZE + node)), TIMEOUT);
  }

  void awaitCaughtUp(int node) {
    try (KvClient client = client(node)) {
      client.get(LeaderJob.KEY);
    }
  }

  void awaitHealthy() {
    for (int node = 0; node < SIZE; node++) {
      awaitCaughtUp(node);
    }
    operator().awaitHealthy();
  }

  RaftOperator operator() {
    return RaftOperator.at(PeerAddress.parse(address(0))).timeout(TIMEOUT);
  }

  long countLogLines(String regex) throws IOException {
    long count = 0;
    for (int node = 0; node < SIZE; node++) {
      count +=
          Files.readAllLines(Processes.RUN.resolve("kv-" + node + ".log")).stream()
              .filter(Pattern.compile(regex).asPredicate())
              .count();
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    for (int node = 0; node < SIZE; node++) {
      processes[node].destroyForcibly().onExit().join();
      wipe(node);
    }
    check(
        countLogLines("raft\\.(stopped|failed)|OutOfMemoryError|Exception in thread") == 0,
        "a node has failed; see the logs in " + Processes.RUN);
  }
}
