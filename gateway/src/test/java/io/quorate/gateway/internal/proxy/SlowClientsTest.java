package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two thousand clients that stop reading, behind a gateway process with a heap of 64 MiB. */
@Tag("long")
@Timeout(900)
class SlowClientsTest {
  private static final int CLIENTS = 2_000;
  private static final int PARTS = 100;
  private static final String PART = "x".repeat(10_000);

  private static void serve(Wire.Message request, Wire wire) throws IOException {
    if (request.target().equals("/small")) {
      wire.respond(200, "tea");
      return;
    }
    wire.socket.setSendBufferSize(16 << 10);
    boolean isChunked = request.target().equals("/chunked");
    // This one fits into the kernel's buffers, so that its end arrives while the gateway is paused.
    int parts = request.target().equals("/closing") ? 18 : PARTS;
    wire.send(
        "HTTP/1.1 200 OK|Connection: close|"
            + (isChunked
                ? "Transfer-Encoding: chunked"
                : "Content-Length: " + parts * PART.length())
            + "||");
    byte[] part = (isChunked ? "2710\r\n" + PART + "\r\n" : PART).getBytes(UTF_8);
    for (int i = 0; i < parts; i++) {
      wire.socket.getOutputStream().write(part);
    }
    wire.send(isChunked ? "0||" : "").close();
  }

  private static final class Items extends ShopGrpc.ShopImplBase {
    @Override
    public void watchItems(WatchItemsRequest request, StreamObserver<Item> response) {
      var stream = (ServerCallStreamObserver<Item>) response;
      AtomicInteger left = new AtomicInteger(PARTS);
      stream.setOnCancelHandler(() -> left.set(0));
      stream.setOnReadyHandler(() -> {
        while (stream.isReady() && left.get() > 0) {
          stream.onNext(Item.newBuilder().setNote(PART).build());
          if (left.decrementAndGet() == 0) {
            stream.onCompleted();
          }
        }
      });
    }

    @Override
    public void getItem(GetItemRequest request, StreamObserver<Item> response) {
      response.onNext(
          Item.newBuilder()
              .setNote(request.getName().equals("items/large") ? PART.repeat(20) : "tea")
              .build());
      response.onCompleted();
    }
  }

  private static Wire get(int port, String path) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(16 << 10);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    return new Wire(socket).send(Site.head("GET " + path));
  }

  private static Wire.Message call(int port, String path) throws IOException {
    try (Wire wire = get(port, path)) {
      return wire.read();
    }
  }

  private static double utilization(int statusPort) throws IOException {
    return Double.parseDouble(
        call(statusPort, "/metrics")
            .body()
            .replaceFirst("(?s).*\nquorate_gateway_buffers_utilization (\\S+).*", "$1"));
  }

  @ParameterizedTest
  @CsvSource({
    "/sized, 500",
    "/chunked, 500",
    "/closing, 500",
    "/v1/items:watch, 500",
    "/v1/items/large, 50"
  })
  void admitted_downloads_complete_and_small_requests_succeed(
      String path, int admittedMin, @TempDir Path files) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Server service = startService(loopback);
    RawUpstream web = new RawUpstream("web", new ServerSocket(0, CLIENTS, loopback));
    web.script = SlowClientsTest::serve;
    int port = Ports.reserve();
    int statusPort = Ports.reserve();
    Path log = files.resolve("log");
    Path file =
        Files.writeString(
            files.resolve("gateway.yaml"),
            """
            listen: 127.0.0.1:%d
            status: 127.0.0.1:%d
            limits: {idle: 15min}
            services: [{name: shop.Shop, to: '127.0.0.1:%d', timeout: none, heartbeat: 1h}]
            routes: [{name: web, to: '%s', timeout: none}]
            """
                .formatted(port, statusPort, service.getPort(), web.url()));
    List<Wire> clients = new ArrayList<>();
    try (web;
        ChildProcess gateway = startGateway(file, log)) {
      gateway.awaitReady(() -> call(port, "/v1/items/tea").body().contains("tea"));
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(get(port, path));
      }
      Map<Wire, Wire.Message> admitted = admitted(clients);
      double used = settledUtilization(statusPort);
      System.out.printf(
          Locale.ROOT, "%s: %d admitted, %.2f of the budget%n", path, admitted.size(), used);

      assertThat(admitted.size()).isGreaterThanOrEqualTo(admittedMin);
      for (int i = 0; i < 50; i++) {
        assertThat(call(port, "/small").status()).isEqualTo(200);
        assertThat(call(port, "/v1/items/tea").status()).isEqualTo(200);
      }
      for (var each : admitted.entrySet()) {
        String body = each.getKey().body(each.getValue()).body();
        assertThat(body.substring(body.length() - 200)).contains("xxx").doesNotContain("error");
      }
      await().until(() -> utilization(statusPort) == 0);
      assertThat(Files.readAllLines(log).stream().filter(line -> line.contains("MemoryError")))
          .isEmpty();
    } finally {
      for (Wire each : clients) {
        each.close();
      }
      service.shutdownNow();
      Files.readAllLines(log).stream().limit(40).forEach(System.out::println);
    }
  }

  private static Map<Wire, Wire.Message> admitted(List<Wire> clients) throws IOException {
    Map<Wire, Wire.Message> admitted = new LinkedHashMap<>();
    for (Wire each : clients) {
      Wire.Message head = each.head();
      assertThat(head.status()).isIn(200, 503);
      if (head.status() == 200) {
        admitted.put(each, head);
      }
    }
    return admitted;
  }

  private static ChildProcess startGateway(Path file, Path log) throws IOException {
    return Command.java(System.getProperty("java.class.path"), GatewayTool.class.getName())
        .with("--config", file)
        .environment(
            Map.of(
                "JDK_JAVA_OPTIONS",
                "-Xmx64m -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn"))
        .redirectTo(log)
        .start();
  }

  private static Server startService(InetAddress loopback) throws IOException {
    return NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
        .directExecutor()
        .addService(new Items())
        .addService(ProtoReflectionServiceV1.newInstance())
        .build()
        .start();
  }

  private static double settledUtilization(int statusPort) {
    AtomicReference<Double> used = new AtomicReference<>(-1.0);
    await()
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> utilization(statusPort), now -> used.getAndSet(now).equals(now));
    return used.get();
  }
}
