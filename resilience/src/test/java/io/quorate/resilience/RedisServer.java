package io.quorate.resilience;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/** The installed {@code redis-server}, as a process that can be killed. */
final class RedisServer implements AutoCloseable {
  private static final String PROGRAM = "redis-server";
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Path directory;
  private final boolean isCluster;
  private final int port = Ports.reserve();
  private ChildProcess process;

  RedisServer(Path directory) throws IOException, InterruptedException {
    this(directory, false);
  }

  /** Starts a server; as a cluster it has a single node, which owns all slots. */
  RedisServer(Path directory, boolean isCluster) throws IOException, InterruptedException {
    this.directory = directory;
    this.isCluster = isCluster;
    process = start();
  }

  private ChildProcess start() throws IOException, InterruptedException {
    ChildProcess started =
        Installed.command(
                PROGRAM, "--port", port, "--bind", "127.0.0.1", "--save", "", "--dir", directory)
            .with("--cluster-enabled", isCluster ? "yes" : "no", "--cluster-port", Ports.reserve())
            .redirectTo(directory.resolve("redis.log"))
            .start();
    try (RedisClient client = client()) {
      started.awaitReady(() -> client.ping().equals("PONG"));
    }
    if (isCluster) {
      try (Jedis node = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS)) {
        node.clusterAddSlots(IntStream.range(0, 16_384).toArray());
        started.awaitReady(() -> node.clusterInfo().contains("cluster_state:ok"));
      }
    }
    return started;
  }

  int port() {
    return port;
  }

  RedisClient client() {
    return client(port);
  }

  static RedisClient client(int port) {
    return RedisClient.builder()
        .hostAndPort("127.0.0.1", port)
        .clientConfig(
            DefaultJedisClientConfig.builder()
                .connectionTimeoutMillis(TIMEOUT_MILLIS)
                .socketTimeoutMillis(TIMEOUT_MILLIS)
                .build())
        .build();
  }

  void kill() {
    process.close();
  }

  void restart() throws IOException, InterruptedException {
    process = start();
  }

  @Override
  public void close() {
    process.close();
  }
}
