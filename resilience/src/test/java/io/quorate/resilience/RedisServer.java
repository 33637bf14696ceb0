package io.quorate.resilience;

import io.quorate.harness.ChildProcess;
import io.quorate.harness.Installed;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.nio.file.Path;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

/** The installed {@code redis-server}, as a process that can be killed. */
final class RedisServer implements AutoCloseable {
  private static final String PROGRAM = "redis-server";
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Path directory;
  private final int port = Ports.reserve();
  private ChildProcess process;

  RedisServer(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    process = start();
  }

  private ChildProcess start() throws IOException, InterruptedException {
    ChildProcess started =
        Installed.command(
                PROGRAM, "--port", port, "--bind", "127.0.0.1", "--save", "", "--dir", directory)
            .redirectTo(directory.resolve("redis.log"))
            .start();
    try (RedisClient client = client()) {
      started.awaitReady(() -> client.ping().equals("PONG"));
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
