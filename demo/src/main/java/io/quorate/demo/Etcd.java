package io.quorate.demo;

import io.quorate.demo.discovery.EtcdMain;
import io.quorate.demo.live.Metrics;
import io.quorate.demo.live.StatusClient;
import io.quorate.demo.process.Launcher;
import io.quorate.demo.process.Node;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The shop's etcd: one node or a Raft cluster. Every other address is discovered through it. */
final class Etcd {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(60);

  private final List<Node> nodes = new ArrayList<>();
  private final List<String> urls = new ArrayList<>();

  private Etcd() {}

  /**
   * Launches the nodes, and does not wait until they serve.
   *
   * @param data the folder for their data
   */
  static Etcd launch(Launcher launcher, Path data, int size) throws IOException {
    Map<String, String> peers = new TreeMap<>();
    for (int number = 1; number <= size; number++) {
      peers.put(size == 1 ? "etcd" : "etcd-" + number, "http://127.0.0.1:" + Ports.reserve());
    }
    String cluster =
        peers.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    Etcd etcd = new Etcd();
    peers.forEach((name, peerUrl) -> {
      int port = Ports.reserve();
      etcd.urls.add("http://127.0.0.1:" + port);
      List<String> flags =
          List.of(
              "--name=" + name,
              "--data-dir=" + data.resolve(name),
              "--listen-client-urls=" + etcd.urls.getLast(),
              "--listen-peer-urls=" + peerUrl,
              "--initial-advertise-peer-urls=" + peerUrl,
              "--auto-compaction-retention=1h",
              "--initial-cluster=" + cluster);
      etcd.nodes.add(
          new Node(
              name,
              port,
              EtcdMain.READY,
              () -> launcher.start(name, EtcdMain.class, flags, Map.of())));
    });
    Node.launch(etcd.nodes);
    return etcd;
  }

  List<String> urls() {
    return List.copyOf(urls);
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  boolean isCluster() {
    return nodes.size() > 1;
  }

  /** Waits until a running node reports that it is the leader. */
  Node awaitLeader() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    try (StatusClient status = new StatusClient()) {
      while (System.nanoTime() - deadline < 0) {
        for (Node node : nodes) {
          if (status.metrics(node).orElse(Metrics.NONE).sum("etcd_server_is_leader") > 0) {
            return node;
          }
        }
        Thread.sleep(Load.POLL_INTERVAL);
      }
    }
    throw new IOException("etcd elected no leader within " + ELECTION_TIMEOUT);
  }
}
