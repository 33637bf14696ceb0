package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.gateway.TlsClients;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import io.quorate.testkit.tls.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Events of 20 KB for all subscribers of a method that is marked as a subscription. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BroadcastTest {
  private static final String MARKED = "rules: [{method: WatchItems, subscription: true}]";
  private static final String EVENT = "x".repeat(20_000);
  private static final int SUBSCRIBERS = 2_000;
  private static final int EVENTS = 20;

  @TempDir Path files;
  private final List<Wire> clients = new ArrayList<>();

  @AfterEach
  void disconnect() throws IOException {
    for (Wire each : clients) {
      each.close();
    }
  }

  /** Reads up to this many events, and returns how many arrived before the stream ended. */
  private static int read(Wire client, int events) throws IOException {
    int received = 0;
    while (received < events) {
      String chunk = client.chunk();
      if (chunk.isEmpty()) {
        break;
      }
      received += chunk.length() > EVENT.length() ? 1 : 0;
    }
    return received;
  }

  @Test
  void the_budget_needs_room_for_the_events_but_not_for_the_windows() throws Exception {
    try (Site site = new Site(files);
        Subscriptions service = new Subscriptions(SUBSCRIBERS)) {
      site.shop("limits: {buffers: 3MiB}", MARKED, service.port());
      List<Wire> subscribers = site.subscribe(100);
      await().until(() -> service.streams.size() == 100);

      for (int i = 0; i < 3; i++) {
        service.broadcast(EVENT);
        for (Wire each : subscribers) {
          assertThat(read(each, 1)).isOne();
        }
      }
    }
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"false, 0", "false, 200", "false, 2000", "true, 0", "true, 200", "true, 2000"})
  void healthy_subscribers_get_every_event_within_a_small_heap(boolean hasTls, int stalled)
      throws Exception {
    int port = Ports.reserve();
    SocketFactory sockets = SocketFactory.getDefault();
    if (hasTls) {
      Certificates.make(files, "gateway", "dns:localhost");
      sockets = TlsClients.trusting(files.resolve("gateway.crt")).getSocketFactory();
    }
    try (var readers = Executors.newVirtualThreadPerTaskExecutor();
        Subscriptions service = new Subscriptions(SUBSCRIBERS);
        ChildProcess gateway = startGateway(port, hasTls, service)) {
      SocketFactory factory = sockets;
      gateway.awaitReady(() ->
          connect(factory, port, false).send(Site.head("GET /v1/items/tea")).read().status()
              == 200);
      List<Wire> subscribers = new ArrayList<>();
      for (int i = 0; i < SUBSCRIBERS; i++) {
        subscribers.add(connect(sockets, port, i < stalled).send(Subscriptions.WATCH));
        assertThat(subscribers.getLast().head().status()).isEqualTo(200);
      }
      await().until(() -> service.streams.size() == SUBSCRIBERS);
      List<Future<Integer>> healthy =
          subscribers.stream()
              .skip(stalled)
              .map(each -> readers.submit(() -> read(each, EVENTS)))
              .toList();

      for (int i = 0; i < EVENTS; i++) {
        service.broadcast(EVENT);
      }
      int complete = 0;
      for (Future<Integer> each : healthy) {
        complete += each.get() == EVENTS ? 1 : 0;
      }
      int cutOff = SUBSCRIBERS - remaining(service, stalled == SUBSCRIBERS);
      System.out.printf(
          "tls=%s: %d of %d healthy complete, %d cut off%n",
          hasTls, complete, healthy.size(), cutOff);

      assertThat(Files.readString(files.resolve("log"))).doesNotContain("MemoryError");
      assertThat(complete).isEqualTo(healthy.size());
      assertThat(
              service.streams.stream()
                  .filter(each -> !((ServerCallStreamObserver<Item>) each).isReady())
                  .count())
          .as("stalls that have reached the service")
          .isEqualTo(stalled - cutOff);
      assertThat(connect(sockets, port, false).send(Site.head("GET /v1/items/tea")).read().status())
          .isEqualTo(200);
    }
  }

  /** Waits until the gateway cuts off no more subscribers, and returns how many are left. */
  private static int remaining(Subscriptions service, boolean exceedsBudget) {
    await().until(() -> !exceedsBudget || service.streams.size() < SUBSCRIBERS);
    AtomicInteger open = new AtomicInteger(-1);
    return await()
        .pollInterval(Duration.ofSeconds(3))
        .until(service.streams::size, now -> open.getAndSet(now) == now);
  }

  /** A healthy client's socket has room for all events, so that a busy test does not stall it. */
  private Wire connect(SocketFactory sockets, int port, boolean stalls) throws IOException {
    Socket socket = sockets.createSocket();
    socket.setReceiveBufferSize(stalls ? 4 << 10 : 1 << 20);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    clients.add(new Wire(socket));
    return clients.getLast();
  }

  private ChildProcess startGateway(int port, boolean hasTls, Subscriptions service)
      throws IOException {
    String yaml =
        """
        listen: 127.0.0.1:%d
        limits: {idle: 15min}
        services: {name: shop.Shop, to: '127.0.0.1:%d', timeout: none, heartbeat: 1h, %s}
        %s
        """
            .formatted(
                port,
                service.port(),
                MARKED,
                hasTls ? "tls: {certificates: gateway.crt, key: gateway.key}" : "");
    return Command.java(System.getProperty("java.class.path"), GatewayTool.class.getName())
        .with("--config", Files.writeString(files.resolve("gateway.yaml"), yaml))
        .environment(
            Map.of(
                "JDK_JAVA_OPTIONS",
                "-Xmx128m -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn"))
        .redirectTo(files.resolve("log"))
        .start();
  }
}
