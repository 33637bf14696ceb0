package io.quorate.gateway.internal.proxy;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.quorate.gateway.shop.CreateItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients of every protocol that call one port concurrently, and never retry. Each request has an
 * ID, by which its upstream counts executions. Each client has at most one request in flight.
 */
final class MixedTraffic implements AutoCloseable {
  private static final int LARGE_BYTES = 200_000;
  private static final int CLIENTS_MAX = 64;

  private interface Request {
    void send(String id) throws IOException;
  }

  final AtomicInteger subscriptions = new AtomicInteger();
  private final AtomicInteger listening = new AtomicInteger();
  private final AtomicInteger ids = new AtomicInteger();
  private final Set<String> sent = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> completed = new ConcurrentHashMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final ScheduledExecutorService clients =
      Executors.newScheduledThreadPool(CLIENTS_MAX, Thread.ofVirtual().factory());
  private final int port;
  private final Subscriptions service;
  private final ManagedChannel channel;

  MixedTraffic(int port, Subscriptions service, RawUpstream web) {
    this.port = port;
    this.service = service;
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().disableRetry().build();
    web.script = this::serve;
  }

  private void serve(Wire.Message request, Wire wire) throws IOException {
    String[] path = request.target().split("/", -1);
    service.created.merge(path[2], 1, Integer::sum);
    switch (path[1]) {
      case "events" -> {
        wire.send("HTTP/1.1 200 OK|Content-Type: text/event-stream|Transfer-Encoding: chunked||");
        Subscriptions.endOfStream().join();
        wire.send("c|data: last\n\n|0||");
      }
      case "socket" -> {
        wire.send("HTTP/1.1 101 X|Connection: Upgrade|Upgrade: websocket|")
            .send("Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=||");
        String text = wire.bytes(10).substring(6);
        Subscriptions.endOfStream().join();
        wire.send("\u0081\u0004" + text).rest();
      }
      default -> wire.respond(200, "x".repeat(LARGE_BYTES));
    }
  }

  void startUnaryCalls() {
    repeat("small POST", 20, id -> call(Subscriptions.post(id, 10), "x".repeat(10)));
    repeat("large POST", 1, id -> callLarge(Subscriptions.post(id, LARGE_BYTES)));
    repeat("small gRPC", 2, id -> callGrpc(id, 10));
    repeat("large gRPC", 1, id -> callGrpc(id, LARGE_BYTES));
    repeat("gRPC download", 1, id -> callLarge(Site.head("GET /v1/items/" + id + "/picture")));
    repeat("HTTP download", 1, id -> callLarge(Site.head("GET /files/" + id)));
    repeat(
        "offer of h2c",
        1,
        id ->
            callLarge(
                Site.head(
                    "GET /files/" + id,
                    "Connection: Upgrade, HTTP2-Settings",
                    "Upgrade: h2c",
                    "HTTP2-Settings: AAEAAEAA")));
    repeat("limited GET", 2, this::callAsNewClient);
  }

  void startFiniteStreams() {
    repeat("gRPC stream", 6, this::streamGrpc);
    repeat("JSON stream", 6, this::streamJson);
    repeat("event stream", 6, id -> call(Site.head("GET /events/" + id), "last"));
    repeat("WebSocket", 6, this::useWebSocket);
  }

  void startSubscribers(int count) {
    for (int i = 0; i < count; i++) {
      Thread.startVirtualThread(this::subscribe);
    }
  }

  private void repeat(String kind, int count, Request request) {
    completed.put(kind, 0);
    Runnable once =
        () -> {
          String id = Integer.toString(ids.incrementAndGet());
          sent.add(id);
          try {
            request.send(id);
            completed.merge(kind, 1, Integer::sum);
          } catch (IOException | RuntimeException | AssertionError e) {
            failures.add("%s %s: %.400s".formatted(kind, id, e));
          }
        };
    for (int i = 0; i < count; i++) {
      var unused = clients.scheduleWithFixedDelay(once, 10L * i, 200, TimeUnit.MILLISECONDS);
    }
  }

  private Wire connect() throws IOException {
    return new Wire(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  private String call(String request, String expected) throws IOException {
    try (Wire wire = connect()) {
      Wire.Message response = wire.send(request).read();
      if (response.status() != 200 || !response.body().contains(expected)) {
        throw new IOException(response.line() + " " + response.body());
      }
      return response.body();
    }
  }

  private void callLarge(String request) throws IOException {
    assertThat(call(request, "xxx").length()).isGreaterThanOrEqualTo(LARGE_BYTES);
  }

  /** These requests exceed the rate limit unless the gateway trusts its load balancer. */
  private void callAsNewClient(String id) throws IOException {
    String address = "2001:db8:%x::1".formatted(Integer.parseInt(id) & 0xffff);
    call(Site.head("GET /v1/items/" + id, "X-Forwarded-For: " + address), "{}");
  }

  private void callGrpc(String id, int bytes) {
    Item item = Item.newBuilder().setLeft(bytes).setNote("x".repeat(bytes)).build();
    var request = CreateItemRequest.newBuilder().setRequestId(id).setItem(item).build();
    assertThat(ShopGrpc.newBlockingStub(channel).createItem(request).getNote()).hasSize(bytes);
  }

  private void streamGrpc(String id) {
    Item request = Item.newBuilder().setName(id).build();
    assertThat(
            ClientCalls.blockingServerStreamingCall(
                channel, ShopGrpc.getEchoMethod(), CallOptions.DEFAULT, request))
        .toIterable()
        .extracting(Item::getName)
        .containsExactly(id, "last");
  }

  private void streamJson(String id) throws IOException {
    String body = "[{\"name\":\"" + id + "\"}]";
    String head = Site.head("POST /v1/items:echo", "Content-Length: " + body.length());
    assertThat(call(head + body, "last")).doesNotContain("error");
  }

  /** The key and its response are the example of RFC 6455. The frame's mask is zero. */
  private void useWebSocket(String id) throws IOException {
    try (Wire wire = connect()) {
      wire.send(
          Site.head(
              "GET /socket/" + id,
              "Connection: Upgrade",
              "Upgrade: websocket",
              "Sec-WebSocket-Version: 13",
              "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="));
      assertThat(wire.head().status()).isEqualTo(101);
      assertThat(wire.send("\u0081\u0084\0\0\0\0last").bytes(6)).endsWith("last");
    }
  }

  /** Reconnects immediately after a complete response, and gives up after anything else. */
  private void subscribe() {
    try {
      while (!clients.isShutdown()) {
        subscriptions.incrementAndGet();
        try (Wire wire = connect()) {
          Wire.Message head = wire.send(Subscriptions.WATCH).head();
          assertThat(head.status()).isEqualTo(200);
          for (String chunk = wire.chunk(); !chunk.contains("hello"); chunk = wire.chunk()) {
            assertThat(chunk).as("a heartbeat").isNotEmpty();
          }
          listening.incrementAndGet();
          wire.body(head);
          listening.decrementAndGet();
        }
      }
    } catch (IOException | AssertionError e) {
      failures.add("subscription: " + e);
    }
  }

  /** Waits until every kind of request has succeeded, and this many subscriptions are open. */
  void awaitSteadyState(int subscribers) {
    await()
        .until(() ->
            !failures.isEmpty() || (listening.get() == subscribers && !completed.containsValue(0)));
    assertThat(failures).isEmpty();
  }

  /** Lets the requests in flight complete, and checks that each has succeeded and run once. */
  void finish() {
    clients.close();
    System.out.printf("%s, %s subscriptions%n", new TreeMap<>(completed), subscriptions);
    assertThat(failures).isEmpty();
    assertThat(sent).filteredOn(id -> service.created.getOrDefault(id, 0) != 1).isEmpty();
  }

  @Override
  public void close() {
    clients.shutdownNow();
    channel.shutdownNow();
  }
}
