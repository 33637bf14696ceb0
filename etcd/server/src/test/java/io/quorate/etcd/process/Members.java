package io.quorate.etcd.process;

import static io.quorate.testsupport.Await.await;

import io.grpc.Status;
import io.quorate.etcd.Client;
import io.quorate.etcd.api.SnapshotRequest;
import io.quorate.etcd.internal.server.Trash;
import io.quorate.harness.Ports;
import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Up to four members with etcd's flags, in this process; numbered from 0. */
final class Members implements AutoCloseable {
  private static final int MEMBERS_MAX = 4;

  private final Path directory;
  private final List<Integer> ports = Ports.reserve(3 * MEMBERS_MAX);
  private final Map<Integer, EtcdProcess> running = new HashMap<>();
  String scheme = "http";

  Members(Path directory) {
    this.directory = directory;
  }

  int clientPort(int node) {
    return ports.get(3 * node);
  }

  int peerPort(int node) {
    return ports.get(3 * node + 1);
  }

  int metricsPort(int node) {
    return ports.get(3 * node + 2);
  }

  String peer(int node) {
    return scheme + "://127.0.0.1:" + peerPort(node);
  }

  String hexId(int node) {
    return Long.toHexString(MemberIds.member(List.of(peer(node)), "etcd-cluster"));
  }

  Path data(int node) {
    return directory.resolve("n" + node);
  }

  Client client(int node) {
    return new Client(clientPort(node));
  }

  RaftOperator operator(int node) {
    return RaftOperator.at(new PeerAddress("127.0.0.1", peerPort(node)));
  }

  /** Returns the flags that make a node a member of a cluster of the first {@code nodes}. */
  List<String> flags(int node, int nodes) {
    List<String> all = IntStream.range(0, nodes).mapToObj(i -> "n" + i + "=" + peer(i)).toList();
    return List.of(
        "--name=n" + node,
        "--data-dir=" + data(node),
        "--initial-cluster=" + String.join(",", all),
        "--initial-advertise-peer-urls=" + peer(node));
  }

  EtcdProcess start(int node, int nodes, String... more) throws IOException {
    List<String> flags = new ArrayList<>(flags(node, nodes));
    flags.addAll(List.of(more));
    return startWith(node, flags.toArray(String[]::new));
  }

  /** Starts a node with only these flags, besides its directory and its ports. */
  EtcdProcess startWith(int node, String... given) throws IOException {
    List<String> flags = new ArrayList<>();
    flags.add("--data-dir=" + data(node));
    flags.add("--listen-client-urls=%s://127.0.0.1:%d".formatted(scheme, clientPort(node)));
    flags.add("--listen-peer-urls=" + peer(node));
    flags.addAll(List.of(given));
    EtcdProcess process = EtcdProcess.start(Flags.read(flags, Map.of()));
    running.put(node, process);
    return process;
  }

  void stop(int node) {
    EtcdProcess process = running.remove(node);
    if (process != null) {
      process.close();
    }
  }

  /** Stops a node and deletes its directory. */
  void wipe(int node) {
    stop(node);
    Trash.delete(data(node));
  }

  /** Writes a key, and repeats that while the cluster is unavailable. */
  void put(int node, String key, String value) {
    eventually(node, client -> client.put(key, value));
  }

  @Nullable String get(int node, String key) {
    return eventually(node, client -> client.get(key));
  }

  <T extends @Nullable Object> T eventually(int node, Function<Client, T> call) {
    List<T> result = new ArrayList<>();
    await()
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptionsMatching(e -> Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE)
        .untilAsserted(() -> {
          try (Client client = client(node)) {
            result.add(call.apply(client));
          }
        });
    return result.getFirst();
  }

  /** Saves a snapshot, as {@code etcdctl snapshot save} does. */
  Path save(int node) throws IOException {
    Path file = Files.createTempFile(directory, "backup", "");
    try (Client client = client(node);
        OutputStream out = Files.newOutputStream(file)) {
      var parts = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
      while (parts.hasNext()) {
        parts.next().getBlob().writeTo(out);
      }
    }
    return file;
  }

  String restore(Path file, int node, int nodes) throws IOException {
    List<String> arguments = new ArrayList<>(flags(node, nodes));
    arguments.addFirst(file.toString());
    return Restore.run(arguments);
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }
}
