package io.quorate.resilience;

import static io.quorate.testsupport.Await.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;

/** The shared limiter on Redis Cluster, and through a failover by Sentinel. */
@Tag("long")
@Timeout(300)
class RedisTopologiesTest {
  private static final String HOST = "127.0.0.1";
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path directory;
  private final Map<Integer, ChildProcess> servers = new HashMap<>();

  @AfterEach
  void stop() {
    servers.values().forEach(ChildProcess::close);
  }

  private int start(String configuration, Object... flags) throws Exception {
    int port = Ports.reserve();
    Path home = Files.createDirectory(directory.resolve("" + port));
    Path file = Files.writeString(home.resolve("redis.conf"), configuration);
    ChildProcess server =
        Installed.command("redis-server", file, "--port", port, "--bind", HOST, "--dir", home)
            .with(flags)
            .redirectTo(home.resolve("log"))
            .start();
    servers.put(port, server);
    server.awaitReady(() -> query(port, Jedis::ping).equals("PONG"));
    return port;
  }

  private static <T> T query(int port, Function<Jedis, T> command) {
    try (Jedis node = new Jedis(HOST, port, 30_000)) {
      return command.apply(node);
    }
  }

  /**
   * Creates a limiter whose fallback grants one permit, so that any further ones come from Redis.
   */
  private static SharedRateLimiter limiter(RedisScript redis) {
    return SharedRateLimiter.of("api", 1, DAY, 5, redis, RateLimiter.of(1, DAY, 1));
  }

  private static long granted(SharedRateLimiter limiter, String key) {
    return IntStream.range(0, 10).filter(attempt -> limiter.tryAcquire(key)).count();
  }

  @Test
  void buckets_are_spread_over_the_nodes_of_a_cluster() throws Exception {
    for (int i = 0; i < 3; i++) {
      start("cluster-enabled yes\ncluster-port " + Ports.reserve());
    }
    List<Integer> ports = List.copyOf(servers.keySet());
    Installed.command(
            "redis-cli",
            "--cluster",
            "create",
            ports.stream().map(port -> HOST + ":" + port).toList(),
            "--cluster-yes")
        .runSuccessfully();
    await()
        .until(() ->
            ports.stream()
                .allMatch(port -> query(port, Jedis::clusterInfo).contains("cluster_state:ok")));

    try (var client = RedisClusterClient.create(new HostAndPort(HOST, ports.getFirst()))) {
      for (int i = 0; i < 20; i++) {
        assertThat(granted(limiter(client::eval), "user" + i)).isEqualTo(5);
        assertThat(granted(limiter(client::eval), "user" + i)).isZero();
      }
    }
    assertThat(ports).allMatch(port -> query(port, Jedis::dbSize) > 0);
  }

  @Test
  void buckets_survive_a_failover() throws Exception {
    int primary = start("repl-diskless-sync-delay 0");
    int replica = start("replicaof " + HOST + " " + primary);
    await().until(() -> query(replica, Jedis::info).contains("master_link_status:up"));
    int sentinel =
        start(
            "sentinel monitor main %s %d 1\nsentinel down-after-milliseconds main 2000\nsentinel failover-timeout main 5000"
                .formatted(HOST, primary),
            "--sentinel");
    await().until(() -> !query(sentinel, node -> node.sentinelReplicas("main")).isEmpty());

    try (var client =
        RedisSentinelClient.builder()
            .masterName("main")
            .sentinels(Set.of(new HostAndPort(HOST, sentinel)))
            .build()) {
      SharedRateLimiter limiter = limiter(client::eval);
      assertThat(granted(limiter, "ann")).isEqualTo(5);
      await()
          .until(() -> query(replica, node -> node.get("api:ann")), client.get("api:ann")::equals);

      requireNonNull(servers.get(primary)).close();

      AtomicInteger visitors = new AtomicInteger();
      await().until(() -> granted(limiter, "visitor" + visitors.incrementAndGet()) == 5);
      assertThat(granted(limiter(client::eval), "ann")).isZero();
    }
  }
}
