package io.quorate.etcd.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import io.quorate.etcd.Client;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.SnapshotRequest;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.raft.operator.RaftOperator;
import io.quorate.raft.transport.grpc.PeerAddress;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class EtcdProcessTest {
  private static final int NODES = 3;
  @TempDir private Path directory;

  /** For clients, for the other nodes, and for metrics of each node. */
  private int[] ports;

  private String scheme = "http";
  private final List<EtcdProcess> running = new ArrayList<>();

  @AfterEach
  void stop() {
    running.forEach(EtcdProcess::close);
  }

  @BeforeEach
  void choosePorts() {
    ports = IntStream.generate(Ports::reserve).limit(3 * (NODES + 1)).toArray();
  }

  private String peer(int node) {
    return scheme + "://127.0.0.1:" + ports[3 * node + 1];
  }

  private List<String> cluster(int node, int nodes) {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      all.add("n" + i + "=" + peer(i));
    }
    return List.of(
        "--name=n" + node,
        "--data-dir=" + directory.resolve("n" + node),
        "--initial-cluster=" + String.join(",", all),
        "--initial-advertise-peer-urls=" + peer(node));
  }

  private EtcdProcess start(int node, int nodes, String... more) throws IOException {
    List<String> flags = new ArrayList<>(cluster(node, nodes));
    flags.addAll(List.of(more));
    flags.add("--listen-client-urls=%s://127.0.0.1:%d".formatted(scheme, ports[3 * node]));
    flags.add("--listen-peer-urls=" + peer(node));
    flags.add("--listen-metrics-urls=http://127.0.0.1:" + ports[3 * node + 2]);
    return EtcdProcess.start(Flags.read(flags, Map.of()));
  }

  private HttpResponse<String> page(int node, String path) throws Exception {
    URI url = URI.create("http://127.0.0.1:%d%s".formatted(ports[3 * node + 2], path));
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void a_new_cluster_begins_with_the_snapshot_of_another() throws Exception {
    Path file = directory.resolve("snapshot");
    try (EtcdProcess process = start(0, 1);
        Client client = new Client(ports[0])) {
      assertThat(process).isNotNull();
      client.put("key", "value");
      long lease = client.lease(1_000);
      try (OutputStream out = Files.newOutputStream(file)) {
        var parts = client.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        while (parts.hasNext()) {
          parts.next().getBlob().writeTo(out);
        }
      }
      assertThat(lease).isPositive();
    }
    List<EtcdProcess> processes = new ArrayList<>();
    Path old = directory.resolve("n0");
    Files.move(old, directory.resolve("old"));
    for (int node = 0; node < NODES; node++) {
      List<String> arguments = new ArrayList<>(cluster(node, NODES));
      arguments.addFirst(file.toString());
      assertThat(Restore.run(arguments)).endsWith(": restored revision 2, 1 keys");
      assertThatThrownBy(() -> Restore.run(arguments))
          .hasMessageContaining("(expected: a directory that does not exist yet)");
      processes.add(start(node, NODES));
    }
    for (int node = 0; node < NODES; node++) {
      try (Client client = new Client(ports[3 * node])) {
        assertThat(client.get("key")).isEqualTo("value");
        assertThat(client.put("key", "value")).isEqualTo(3 + node);
      }
    }
    for (EtcdProcess each : processes) {
      each.close();
    }
  }

  @Test
  void a_damaged_snapshot_is_refused() throws Exception {
    Path file = directory.resolve("file");
    Files.write(file, new byte[544]);
    List<String> arguments = List.of(file.toString(), "--data-dir=" + directory.resolve("new"));
    assertThatThrownBy(() -> Restore.run(arguments)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> Restore.run(List.of("missing")))
        .hasMessageStartingWith("restore: 'missing' (expected: a file");
    assertThat(directory.resolve("new")).doesNotExist();
  }

  @Tag("integration")
  @Test
  void clients_and_members_can_use_tls() throws Exception {
    scheme = "https";
    String[] names = new String[NODES];
    for (int node = 0; node < NODES; node++) {
      names[node] = "n" + node;
      long id = Cluster.of(Flags.read(cluster(node, NODES), Map.of())).self();
      Certificates.make(
          directory,
          names[node],
          "uri:quorate://etcd-cluster/" + Long.toUnsignedString(id),
          "ip:127.0.0.1");
    }
    Path trust = Certificates.trust(directory, names);
    List<EtcdProcess> processes = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      processes.add(start(node, NODES, tls("n" + node, trust)));
    }
    ChannelCredentials known =
        TlsChannelCredentials.newBuilder()
            .trustManager(trust.toFile())
            .keyManager(directory.resolve("n1.crt").toFile(), directory.resolve("n1.key").toFile())
            .build();
    try (Client client =
        new Client(Grpc.newChannelBuilder("127.0.0.1:" + ports[0], known).build())) {
      assertThat(client.put("key", "value")).isEqualTo(2);
    }
    ChannelCredentials unknown =
        TlsChannelCredentials.newBuilder().trustManager(trust.toFile()).build();
    try (Client client =
        new Client(Grpc.newChannelBuilder("127.0.0.1:" + ports[0], unknown).build())) {
      assertThatThrownBy(() -> client.get("key")).hasMessageStartingWith("UNAVAILABLE");
    }
    for (EtcdProcess each : processes) {
      each.close();
    }
  }

  private String[] tls(String name, Path trust) {
    Path certificate = directory.resolve(name + ".crt");
    Path key = directory.resolve(name + ".key");
    return new String[] {
      "--cert-file=" + certificate,
      "--key-file=" + key,
      "--trusted-ca-file=" + trust,
      "--client-cert-auth",
      "--peer-cert-file=" + certificate,
      "--peer-key-file=" + key,
      "--peer-trusted-ca-file=" + trust,
      "--peer-client-cert-auth"
    };
  }

  @Test
  void a_certificate_for_another_member_is_refused() throws Exception {
    scheme = "https";
    Certificates.make(directory, "other", "uri:quorate://etcd-cluster/1");
    String[] flags = tls("other", Certificates.trust(directory, "other"));
    long id = Cluster.of(Flags.read(cluster(0, 1), Map.of())).self();
    assertThatThrownBy(() -> start(0, 1, flags))
        .hasMessageStartingWith("--peer-cert-file: '")
        .hasMessageEndingWith(
            "(expected: a certificate with the alternative name"
                + " 'URI:quorate://etcd-cluster/%s')",
            Long.toUnsignedString(id));
    assertThat(directory.resolve("n0")).doesNotExist();
  }

  @Test
  void health_and_metrics_are_served() throws Exception {
    try (EtcdProcess process = start(0, 1);
        Client client = new Client(ports[0])) {
      assertThat(process).isNotNull();
      client.put("key", "value");
      assertThat(page(0, "/health").body()).isEqualTo("{\"health\":\"true\"}");
      assertThat(page(0, "/metrics").body())
          .contains("# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 1\n")
          .contains("\netcd_debugging_mvcc_keys_total 1\n");
      client
          .maintenance()
          .alarm(
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setAlarm(AlarmType.NOSPACE)
                  .build());
      assertThat(page(0, "/health").statusCode()).isEqualTo(503);
    }
  }

  /** Returns the exit code and the output of an installed program. */
  private static String run(String program, Object... arguments) throws IOException {
    Command.Result result = Installed.command(program, arguments).run();
    return result.exitCode() + " " + result.output();
  }

  private String etcdctl(int node, String words) throws IOException {
    return run(
        "etcdctl",
        "--dial-timeout=30s",
        "--command-timeout=30s",
        "--endpoints=127.0.0.1:" + ports[3 * node],
        List.of(words.split(" ", -1)));
  }

  private String id(int node) {
    return Long.toHexString(MemberIds.member(List.of(peer(node)), "etcd-cluster"));
  }

  private RaftOperator operator(int node) {
    return RaftOperator.at(new PeerAddress("127.0.0.1", ports[3 * node + 1]));
  }

  @Tag("integration")
  @Test
  @Timeout(180)
  void members_are_added_promoted_replaced_and_removed_by_etcdctl() throws Exception {
    String existing = "--initial-cluster-state=existing";
    running.add(start(0, 1));
    assertThat(etcdctl(0, "put key value")).startsWith("0 ");
    String added = etcdctl(0, "member add n1 --peer-urls=" + peer(1));
    assertThat(added).contains(id(1) + " added", "n0=" + peer(0), "n1=" + peer(1));
    assertThat(etcdctl(0, "member list")).contains(id(1) + ", unstarted");
    assertThat(etcdctl(0, "member add again --peer-urls=" + peer(1)))
        .contains("Peer URLs already exists");
    running.add(start(1, 2, existing));
    assertThat(operator(1).awaitHealthy().problems()).isEmpty();

    assertThat(etcdctl(1, "member add n2 --learner --peer-urls=" + peer(2)))
        .contains(added.substring(added.indexOf("to cluster"), added.indexOf('\n')));
    assertThat(etcdctl(1, "member promote " + id(2))).contains("in sync with leader");
    EtcdProcess third = start(2, 3, existing);
    running.add(third);
    assertThat(etcdctl(1, "member promote " + id(2))).startsWith("0 ");

    third.close();
    Files.move(directory.resolve("n2"), directory.resolve("lost"));
    assertThat(etcdctl(1, "member remove " + id(0))).contains("not enough started members");
    assertThat(etcdctl(1, "member remove " + id(2))).startsWith("0 ");
    assertThat(etcdctl(1, "member remove " + id(2))).contains("member not found");
    assertThat(etcdctl(1, "member add n2 --peer-urls=" + peer(2))).startsWith("0 ");
    running.add(start(2, 3, existing));
    assertThat(operator(2).awaitHealthy().problems()).isEmpty();

    assertThat(etcdctl(0, "member remove " + id(0))).startsWith("0 ");
    assertThat(etcdctl(2, "get key")).isEqualTo("0 key\nvalue\n");
    assertThat(etcdctl(2, "member list"))
        .contains("started, n1", "started, n2")
        .doesNotContain("n0");
  }

  @Tag("integration")
  @Test
  @Timeout(240)
  void prometheus_has_data_for_the_dashboard_and_notices_failures() throws Exception {
    assertThat(run("promtool", "check", "rules", Prometheus.RULES.toString())).startsWith("0 ");
    List<String> targets =
        IntStream.range(0, NODES).mapToObj(node -> "127.0.0.1:" + ports[3 * node + 2]).toList();
    for (int node = 0; node < NODES; node++) {
      running.add(start(node, NODES));
    }
    try (Prometheus prometheus = Prometheus.start(directory, ports[3 * NODES], targets);
        Client client = new Client(ports[0])) {
      assertThat(operator(0).awaitHealthy().problems()).isEmpty();
      client.put("key", "value");
      assertThat(Path.of(operator(0).snapshot())).exists();
      assertThat(Prometheus.dashboardQueries()).isNotEmpty().allSatisfy(prometheus::await);
      assertThat(prometheus.await("{job='etcd'}")).contains(Prometheus.names());
      prometheus.await("absent(ALERTS{alertname!~'RaftDisk(FillsUp|Slow)'})");

      running.get(2).close();
      prometheus.await("ALERTS{alertname='RaftNoFailureTolerated'}");
      prometheus.await("ALERTS{alertname='RaftFollowerSilent'}");
      running.get(1).close();
      prometheus.await("ALERTS{alertname='RaftNoLeader'}");
    }
  }
}
