package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.gateway.Gateway;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import io.quorate.harness.ProcessGroup;
import io.quorate.registry.EtcdAddress;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import io.quorate.registry.RegistryConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The deployment of the manual: gateway processes on the installed HAProxy, etcd and Redis. */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicasTest {
  private static final Path MANUAL =
      Path.of(System.getProperty("quorate.root"), "docs", "operations");
  private static final String HOST = "127.0.0.1:";
  private static final int SUBSCRIBERS = 3_000;

  @TempDir Path files;
  private final ProcessGroup processes = ProcessGroup.guarded();
  private final List<Integer> ports = Ports.reserve(3);
  private final List<Integer> statusPorts = Ports.reserve(3);
  private final int front = Ports.reserve();
  private final int redisPort = Ports.reserve();
  private final String etcdUrl = "http://" + HOST + Ports.reserve();
  private RawUpstream web;
  private ChildProcess etcd;
  private ChildProcess redis;
  private Subscriptions service;
  private Registry registry;

  @BeforeEach
  void start() throws Exception {
    etcd = launch(Installed.etcd(files.resolve("etcd"), etcdUrl, Ports.reserve()));
    redis =
        launch(
            Installed.command(
                "redis-server", "--bind", "127.0.0.1", "--port", redisPort, "--dir", files));
    web = new RawUpstream("web");
    service = new Subscriptions(100);
    registry =
        Registry.connect(
            EtcdAddress.of(etcdUrl), RegistryConfig.defaults().ttl(Duration.ofMinutes(1)));
    registry
        .register(Instance.of("shop", "127.0.0.1").port(Instance.GRPC, service.port()))
        .published()
        .join();
  }

  @AfterEach
  void stop() throws IOException {
    processes.close();
    if (registry != null) {
      registry.close();
      service.close();
      web.close();
    }
  }

  private ChildProcess launch(Command command) throws IOException {
    return processes.start(command.redirectTo(Files.createTempFile(files, "", ".log")));
  }

  private static String printed(String language) throws IOException {
    return Files.readString(MANUAL.resolve("gateway.md"))
        .split("```" + language, 2)[1]
        .split("```", 2)[0];
  }

  private Path file(int replica) throws IOException {
    return Files.writeString(
        Files.createDirectories(files.resolve("gateway" + replica)).resolve("gateway.yaml"),
        printed("yaml")
            .replace("0.0.0.0:8080", HOST + ports.get(replica))
            .replace("0.0.0.0:9090", HOST + statusPorts.get(replica))
            .replace("http://etcd:2379", etcdUrl)
            .replace("http://web:8080", web.url())
            .replace("10.0.0.0/24", "127.0.0.1/32")
            .replace(
                "redis://redis:6379", "{timeout: 30s, url: redis://" + HOST + redisPort + "}"));
  }

  private ChildProcess gateway(int replica) throws Exception {
    ChildProcess process =
        launch(
            Command.java(
                    GatewayTool.class, "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .with("--config", file(replica)));
    process.awaitReady(() -> isReady(replica));
    return process;
  }

  private boolean isReady(int replica) throws IOException {
    return get(statusPorts.get(replica), "/ready").status() == 200;
  }

  private static Wire connect(int port) throws IOException {
    return new Wire(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  static Wire.Message get(int port, String path) throws IOException {
    try (Wire wire = connect(port)) {
      return wire.send(Site.head("GET " + path)).read();
    }
  }

  /** Starts HAProxy with the manual's configuration, plus a log of its errors. */
  private void haproxy() throws Exception {
    String logging = "\n  log stdout format iso daemon\n  option httplog\n  option dontlog-normal";
    String config =
        "global\n  maxconn 4000" + printed("text").replace("0.0.0.0:80", HOST + front + logging);
    for (int i = 0; i < 3; i++) {
      config =
          config.replace(
              "gateway" + i + ":8080 port 9090",
              HOST + ports.get(i) + " port " + statusPorts.get(i));
    }
    Path file = Files.writeString(files.resolve("haproxy.cfg"), config);
    processes
        .start(
            Installed.command("haproxy", "-db", "-f", file)
                .redirectTo(files.resolve("haproxy.log")))
        .awaitReady(() -> get(front, "/v1/items/tea").status() == 200);
  }

  @Test
  @Tag("long")
  void replicas_restart_in_turn_under_load() throws Exception {
    List<ChildProcess> replicas = List.of(gateway(0), gateway(1), gateway(2));
    haproxy();
    try (MixedTraffic traffic = new MixedTraffic(front, service, web)) {
      traffic.startUnaryCalls();
      traffic.startFiniteStreams();
      traffic.awaitSteadyState(0);
      traffic.startSubscribers(SUBSCRIBERS);
      for (int i = 0; i < 3; i++) {
        traffic.awaitSteadyState(SUBSCRIBERS);
        replicas.get(i).terminate();
        replicas.get(i).awaitExit();
        gateway(i);
      }
      traffic.awaitSteadyState(SUBSCRIBERS);
      traffic.finish();
      assertThat(traffic.subscriptions).hasValueGreaterThanOrEqualTo(2 * SUBSCRIBERS);
    } finally {
      Files.readAllLines(files.resolve("haproxy.log")).stream()
          .limit(100)
          .forEach(System.out::println);
    }
  }

  @Test
  @Tag("long")
  void subscribers_that_reconnect_together_leave_room_for_other_requests() throws Exception {
    gateway(0);
    try (MixedTraffic traffic = new MixedTraffic(ports.getFirst(), service, web)) {
      traffic.startUnaryCalls();
      traffic.awaitSteadyState(0);
      traffic.startSubscribers(5_000);
      traffic.awaitSteadyState(5_000);
      traffic.finish();
      assertThat(traffic.subscriptions).hasValue(5_000);
    }
  }

  @Tag("extended")
  @ParameterizedTest(name = "over {0} of 3")
  @ValueSource(ints = {1, 3})
  @SuppressWarnings("try")
  void replicas_share_a_limit_and_fall_back_without_redis(int used) throws Exception {
    try (Gateway a = Gateway.start(file(0));
        Gateway b = Gateway.start(file(1));
        Gateway c = Gateway.start(file(2))) {
      await()
          .until(() ->
              Stream.of(a, b, c)
                  .noneMatch(each -> each.routes().toString().contains("not known yet")));
      long begunNanos = System.nanoTime();
      int admitted = 0;
      for (int i = 0; i < 900; i++) {
        int status = get(ports.get(i % used), "/v1/items/tea").status();
        assertThat(status).isIn(200, 429);
        admitted += status == 200 ? 1 : 0;
      }
      int seconds = (int) TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
      System.out.printf("over %d replicas: %d of 900 admitted in %d s%n", used, admitted, seconds);
      assertThat(admitted).isBetween(300, 300 + seconds / 12);

      redis.close();
      if (used == 1) {
        assertThat(get(ports.get(2), "/v1/items/tea").status()).isEqualTo(200);
      }
      assertThat(isReady(2)).isTrue();
    }
  }

  @Test
  @Tag("integration")
  @SuppressWarnings("try")
  void without_etcd_only_a_replica_with_a_cache_becomes_ready() throws Exception {
    try (Gateway before = Gateway.start(file(0))) {
      await().until(() -> isReady(0) && metrics(0).contains("registry_stale 0.0"));
      etcd.close();
      await().until(() -> metrics(0).contains("registry_stale 1.0"));
      assertThat(isReady(0)).isTrue();
    }
    try (Gateway empty = Gateway.start(file(1));
        Gateway cached = Gateway.start(file(0))) {
      await().until(() -> isReady(0) && get(ports.getFirst(), "/v1/items/tea").status() == 200);
      assertThat(isReady(1)).isFalse();
      assertThat(get(statusPorts.get(1), "/health").status()).isEqualTo(200);

      service.close();
      await()
          .until(() ->
              get(ports.getFirst(), "/v1/items/tea").status() != 200
                  && metrics(0).contains("endpoints_ejected 1.0"));
      assertThatThrownBy(() -> cached.reload(files.resolve("missing")))
          .isInstanceOf(GatewayConfigException.class);
      assertFourAlertsFire();
      cached.reload(file(0));
      assertThat(metrics(0)).contains("config_rejected 0.0");
    }
  }

  private String metrics(int replica) throws IOException {
    return get(statusPorts.get(replica), "/metrics").body();
  }

  private void assertFourAlertsFire() throws IOException {
    List<String> series = new ArrayList<>();
    for (int replica = 0; replica < 2; replica++) {
      Matcher gauge =
          Pattern.compile("(?m)^(quorate_gateway_\\w+) (\\S+)").matcher(metrics(replica));
      while (gauge.find()) {
        series.add(
            "{series: '%s{instance=\"%d\"}', values: %s+0x20}"
                .formatted(gauge.group(1), replica, gauge.group(2)));
      }
    }
    String test =
        """
        rule_files: ['%s']
        tests:
          - interval: 1m
            input_series: %s
            promql_expr_test:
              - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
                eval_time: 15m
                exp_samples: [{labels: '{}', value: 4}]
        """
            .formatted(MANUAL.resolve("services-alerts.yaml"), series);
    Installed.command(
            "promtool", "test", "rules", Files.writeString(files.resolve("alerts.yaml"), test))
        .runSuccessfully();
  }
}
