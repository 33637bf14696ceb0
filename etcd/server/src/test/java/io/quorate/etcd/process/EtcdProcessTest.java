package io.quorate.etcd.process;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import io.quorate.etcd.Client;
import io.quorate.etcd.api.AlarmRequest;
import io.quorate.etcd.api.AlarmType;
import io.quorate.etcd.api.DeleteRangeRequest;
import io.quorate.etcd.api.ResponseHeader;
import io.quorate.etcd.api.StatusRequest;
import io.quorate.etcd.api.TxnRequest;
import io.quorate.etcd.api.WatchGrpc;
import io.quorate.etcd.api.WatchRequest;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Prometheus;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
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
@Tag("integration")
class EtcdProcessTest {
  private static final int NODES = 3;
  @TempDir private Path directory;

  private Members members;

  @BeforeEach
  void choosePorts() {
    members = new Members(directory);
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private void start(int node, int nodes, String... more) throws IOException {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.add("--listen-metrics-urls=http://127.0.0.1:" + members.metricsPort(node));
    members.start(node, nodes, flags.toArray(String[]::new));
  }

  private HttpResponse<String> page(int node, String path) throws Exception {
    URI url = URI.create("http://127.0.0.1:%d%s".formatted(members.metricsPort(node), path));
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString());
  }

  private ResponseHeader ids() {
    StatusRequest status = StatusRequest.getDefaultInstance();
    return members
        .eventually(0, client -> client.maintenance().status(status))
        .getHeader()
        .toBuilder()
        .clearRaftTerm()
        .build();
  }

  @Test
  void the_initial_flags_apply_only_to_the_first_start() throws Exception {
    members.start(0, 1, "--initial-cluster-token=shop");
    ResponseHeader first = ids();
    members.stop(0);
    members.startWith(0);
    assertThat(ids()).isEqualTo(first);
    members.stop(0);
    members.start(0, 3, "--initial-cluster-token=other", "--initial-cluster-state=existing");
    assertThat(ids()).isEqualTo(first);
  }

  @Test
  void a_directory_of_an_earlier_release_needs_the_initial_flags_once() throws Exception {
    members.start(0, 1);
    ResponseHeader first = ids();
    members.stop(0);
    Files.delete(members.data(0).resolve(MemberFile.NAME));
    assertThatThrownBy(() -> members.startWith(0))
        .hasMessageEndingWith("start it once with the --initial-* flags of its first start");
    members.start(0, 1);
    members.stop(0);
    members.startWith(0);
    assertThat(ids()).isEqualTo(first);
  }

  @Test
  void the_directory_of_another_member_and_a_damaged_member_file_are_refused() throws Exception {
    members.start(0, 2);
    members.stop(0);
    assertThatThrownBy(() -> members.start(1, 2, "--data-dir=" + members.data(0)))
        .hasMessageEndingWith("(expected: the directory of member 'n1', but it belongs to 'n0')");
    Files.writeString(members.data(0).resolve(MemberFile.NAME), "{");
    assertThatThrownBy(() -> members.start(0, 2))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(MemberFile.NAME);
  }

  @Test
  void the_flags_of_test_tools_are_accepted_and_limits_take_effect() throws Exception {
    members.start(
        0,
        1,
        "--unsafe-no-fsync=true",
        "-log-level",
        "warn",
        "--logger=zap",
        "--pre-vote",
        "--max-txn-ops=200",
        "--max-request-bytes=3000000",
        "--experimental-watch-progress-notify-interval=100ms");
    members.put(0, "large", "x".repeat(2_900_000));
    try (Client client = members.client(0)) {
      assertThatThrownBy(() -> client.put("large", "x".repeat(3_000_000)))
          .hasMessageEndingWith("request is too large");
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 0; i < 200; i++) {
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(Client.bytes("key" + i));
      }
      assertThat(client.keys().txn(txn.build()).getResponsesCount()).isEqualTo(200);
      var watch = WatchGrpc.newBlockingV2Stub(client.channel).watch();
      WatchRequest.Builder create = WatchRequest.newBuilder();
      create.getCreateRequestBuilder().setKey(Client.bytes("idle")).setProgressNotify(true);
      watch.write(create.build());
      assertThat(watch.read().getCreated()).isTrue();
      assertThat(watch.read().getHeader().getRevision()).isGreaterThanOrEqualTo(3);
    }
  }

  @Tag("long")
  @Test
  void a_follower_returns_a_result_that_is_larger_than_a_message_between_members()
      throws Exception {
    for (int node = 0; node < NODES; node++) {
      members.start(node, NODES);
    }
    for (int node = 0; node < NODES; node++) {
      for (int key = 0; key < 18; key++) {
        members.put(node, "key" + key, "x".repeat(1 << 20));
      }
      var all =
          DeleteRangeRequest.newBuilder().setKey(Client.bytes("k")).setRangeEnd(Client.bytes("l"));
      try (Client client = members.client(node)) {
        var keys = client.keys().withMaxInboundMessageSize(32 << 20);
        assertThat(keys.deleteRange(all.setPrevKv(true).build()).getPrevKvsCount()).isEqualTo(18);
      }
    }
  }

  @Test
  void clients_and_members_can_use_tls_and_a_trusted_ca_requires_certificates() throws Exception {
    members.scheme = "https";
    String[] names = new String[NODES];
    for (int node = 0; node < NODES; node++) {
      names[node] = "n" + node;
      long id = Cluster.of(Flags.read(members.flags(node, NODES), Map.of())).self();
      Certificates.make(
          directory,
          names[node],
          "uri:quorate://etcd-cluster/" + Long.toUnsignedString(id),
          "ip:127.0.0.1");
    }
    Path trust = Certificates.trust(directory, names);
    for (int node = 0; node < NODES; node++) {
      start(node, NODES, tls("n" + node, trust));
    }
    ChannelCredentials known =
        TlsChannelCredentials.newBuilder()
            .trustManager(trust.toFile())
            .keyManager(directory.resolve("n1.crt").toFile(), directory.resolve("n1.key").toFile())
            .build();
    try (Client client =
        new Client(Grpc.newChannelBuilder("127.0.0.1:" + members.clientPort(0), known).build())) {
      assertThat(client.put("key", "value")).isEqualTo(2);
    }
    ChannelCredentials unknown =
        TlsChannelCredentials.newBuilder().trustManager(trust.toFile()).build();
    try (Client client =
        new Client(Grpc.newChannelBuilder("127.0.0.1:" + members.clientPort(0), unknown).build())) {
      assertThatThrownBy(() -> client.get("key")).hasMessageStartingWith("UNAVAILABLE");
    }
    assertThat(
            run(
                "curl",
                "--silent",
                "--noproxy",
                "*",
                "--cacert",
                trust,
                "--cert",
                directory.resolve("n1.crt"),
                "--key",
                directory.resolve("n1.key"),
                "https://127.0.0.1:" + members.clientPort(0) + "/version"))
        .startsWith("0 {\"etcdserver\"");
  }

  private String[] tls(String name, Path trust) {
    Path certificate = directory.resolve(name + ".crt");
    Path key = directory.resolve(name + ".key");
    return new String[] {
      "--cert-file=" + certificate,
      "--key-file=" + key,
      "--trusted-ca-file=" + trust,
      "--peer-cert-file=" + certificate,
      "--peer-key-file=" + key,
      "--peer-trusted-ca-file=" + trust
    };
  }

  @Test
  void a_certificate_for_another_member_is_refused() throws Exception {
    members.scheme = "https";
    Certificates.make(directory, "other", "uri:quorate://etcd-cluster/1");
    String[] flags = tls("other", Certificates.trust(directory, "other"));
    long id = Cluster.of(Flags.read(members.flags(0, 1), Map.of())).self();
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
    start(0, 1);
    try (Client client = members.client(0)) {
      members.put(0, "key", "value");
      // A probe fails if it takes a second.
      await().until(() -> page(0, "/health").body(), "{\"health\":\"true\"}"::equals);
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
        "--endpoints=127.0.0.1:" + members.clientPort(node),
        List.of(words.split(" ", -1)));
  }

  @Test
  @Timeout(300)
  void members_are_added_promoted_replaced_and_removed_by_etcdctl() throws Exception {
    String existing = "--initial-cluster-state=existing";
    start(0, 1);
    assertThat(etcdctl(0, "--user=root:secret put key value")).startsWith("0 ");
    String added = etcdctl(0, "member add n1 --peer-urls=" + members.peer(1));
    assertThat(added)
        .contains(members.hexId(1) + " added", "n0=" + members.peer(0), "n1=" + members.peer(1));
    assertThat(etcdctl(0, "member list")).contains(members.hexId(1) + ", unstarted");
    assertThat(etcdctl(0, "member add again --peer-urls=" + members.peer(1)))
        .contains("Peer URLs already exists");
    start(1, 2, existing);
    assertThat(members.operator(1).awaitHealthy().problems()).isEmpty();

    assertThat(etcdctl(1, "member add n2 --learner --peer-urls=" + members.peer(2)))
        .contains(added.substring(added.indexOf("to cluster"), added.indexOf('\n')));
    assertThat(etcdctl(1, "member promote " + members.hexId(2))).contains("in sync with leader");
    start(2, 3, existing);
    assertThat(
            members
                .eventually(
                    2, client -> client.maintenance().status(StatusRequest.getDefaultInstance()))
                .getIsLearner())
        .isTrue();
    assertThat(etcdctl(1, "member promote " + members.hexId(2))).startsWith("0 ");

    members.stop(2);
    Files.move(directory.resolve("n2"), directory.resolve("lost"));
    assertThat(etcdctl(1, "member remove " + members.hexId(0)))
        .contains("not enough started members");
    assertThat(etcdctl(1, "member remove " + members.hexId(2))).startsWith("0 ");
    assertThat(etcdctl(1, "member remove " + members.hexId(2))).contains("member not found");
    assertThat(etcdctl(1, "member add n2 --peer-urls=" + members.peer(2))).startsWith("0 ");
    start(2, 3, existing);
    assertThat(members.operator(2).awaitHealthy().problems()).isEmpty();

    assertThat(etcdctl(0, "member remove " + members.hexId(0))).startsWith("0 ");
    assertThat(etcdctl(2, "get key")).isEqualTo("0 key\nvalue\n");
    assertThat(etcdctl(2, "member list"))
        .contains("started, n1", "started, n2")
        .doesNotContain("n0");
  }

  @Test
  @Timeout(300)
  void prometheus_has_data_for_the_dashboard_and_notices_failures() throws Exception {
    List<String> targets =
        IntStream.range(0, NODES)
            .mapToObj(node -> "127.0.0.1:" + members.metricsPort(node))
            .toList();
    for (int node = 0; node < NODES; node++) {
      start(node, NODES);
    }
    try (Prometheus prometheus = Prometheus.start(directory, "raft", "etcd", targets);
        Client client = new Client(members.clientPort(0))) {
      assertThat(members.operator(0).awaitHealthy().problems()).isEmpty();
      client.put("key", "value");
      assertThat(Path.of(members.operator(0).snapshot())).exists();
      assertThat(prometheus.dashboardQueries()).isNotEmpty().allSatisfy(prometheus::await);
      assertThat(prometheus.await("{job='etcd'}")).contains(prometheus.names());
      prometheus.await("absent(ALERTS{alertname!~'RaftDisk(FillsUp|Slow)'})");

      members.stop(2);
      prometheus.await("ALERTS{alertname='RaftNoFailureTolerated'}");
      prometheus.await("ALERTS{alertname='RaftFollowerSilent'}");
      members.stop(1);
      prometheus.await("ALERTS{alertname='RaftNoLeader'}");
    }
  }

  @Test
  void the_disk_alert_also_fires_while_only_the_preallocated_log_has_space() throws Exception {
    checkRules(
        """
        input_series:
          - {values: 0x10, series: 'quorate_raft_disk_full{instance="store"}'}
          - {values: 0x10, series: 'quorate_raft_disk_free_bytes{instance="store"}'}
          - {values: 1x10, series: 'quorate_raft_disk_full{instance="log"}'}
          - {values: 0x10, series: 'quorate_raft_disk_free_bytes{instance="log"}'}
          - {values: 0x10, series: 'quorate_raft_disk_full{instance="healthy"}'}
          - {values: 67108864x10, series: 'quorate_raft_disk_free_bytes{instance="healthy"}'}
        promql_expr_test:
          - expr: count by (instance) (ALERTS{alertname="RaftDiskFull", alertstate="firing"})
            eval_time: 2m
            exp_samples:
              - {labels: '{instance="store"}', value: 1}
              - {labels: '{instance="log"}', value: 1}
        """);
  }

  @Test
  void the_snapshot_alert_fires_for_the_first_failure_and_resolves() throws Exception {
    checkRules(
        """
        input_series:
          - {values: _x40 1x60, series: '%1$s, instance="first", error_type="IOException"}'}
          - {values: 1x39 2x60, series: '%1$s, instance="second", error_type="IOException"}'}
          - {values: _x40 1+1x60, series: '%1$s, instance="healthy"}'}
        promql_expr_test:
          - expr: count by (instance) (ALERTS{alertname="RaftSnapshotsFail", alertstate="firing"})
            eval_time: 45m
            exp_samples:
              - {labels: '{instance="first"}', value: 1}
              - {labels: '{instance="second"}', value: 1}
          - {expr: ALERTS, eval_time: 80m, exp_samples: []}
        """
            .formatted(
                "quorate_raft_snapshot_duration_seconds_count"
                    + "{quorate_raft_snapshot_operation=\"take\""));
  }

  /** Has promtool evaluate the shipped rules on a scenario with one sample per minute. */
  private void checkRules(String scenario) throws IOException {
    String test =
        """
        rule_files: ['%s/docs/operations/raft-alerts.yaml']
        tests:
          - interval: 1m
        %s
        """
            .formatted(System.getProperty("quorate.root"), scenario.indent(4));
    Path file = Files.writeString(directory.resolve("alerts.yaml"), test);
    Command.Result result = Installed.command("promtool", "test", "rules", file).run();
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
