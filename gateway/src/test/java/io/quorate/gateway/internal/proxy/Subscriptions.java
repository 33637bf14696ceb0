package io.quorate.gateway.internal.proxy;

import com.google.api.HttpBody;
import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.CreateItemRequest;
import io.quorate.gateway.shop.GetItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.gateway.shop.WatchItemsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A gRPC service on loopback whose subscriptions send one item and stay open. It counts the
 * executions of its other calls by their IDs.
 */
final class Subscriptions extends ShopGrpc.ShopImplBase implements AutoCloseable {
  static final String WATCH = Site.head("GET /v1/items:watch", "Accept: text/event-stream");

  final Map<String, Integer> created = new ConcurrentHashMap<>();
  final Set<StreamObserver<Item>> streams = ConcurrentHashMap.newKeySet();
  final AtomicInteger connections = new AtomicInteger();
  volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
  private volatile boolean isFailing;
  private final Server server;

  Subscriptions(int streamsMax) throws IOException {
    this(streamsMax, InsecureServerCredentials.create());
  }

  Subscriptions(int streamsMax, ServerCredentials credentials) throws IOException {
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
            .directExecutor()
            .maxConcurrentCallsPerConnection(streamsMax)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }
                })
            .addService(this)
            .addService(ProtoReflectionServiceV1.newInstance())
            .build()
            .start();
  }

  int port() {
    return server.getPort();
  }

  /** Returns a request whose response has about that many bytes. */
  static String post(String id, int bytes) {
    String body = "{\"left\":" + bytes + "}";
    return Site.head("POST /v1/items?request_id=" + id, "Content-Length: " + body.length()) + body;
  }

  @Override
  public void createItem(CreateItemRequest request, StreamObserver<Item> response) {
    created.merge(request.getRequestId(), 1, Integer::sum);
    var unused =
        gate.thenRun(() -> {
          response.onNext(
              Item.newBuilder().setNote("x".repeat(request.getItem().getLeft())).build());
          response.onCompleted();
        });
  }

  @Override
  public void getItem(GetItemRequest request, StreamObserver<Item> response) {
    count(request);
    if (!request.getName().equals("items/slow")) {
      response.onNext(Item.getDefaultInstance());
      response.onCompleted();
    }
  }

  @Override
  public void getPicture(GetItemRequest request, StreamObserver<HttpBody> response) {
    count(request);
    response.onNext(
        HttpBody.newBuilder()
            .setContentType("image/png")
            .setData(ByteString.copyFromUtf8("x".repeat(200_000)))
            .build());
    response.onCompleted();
  }

  private void count(GetItemRequest request) {
    created.merge(request.getName().replace("items/", ""), 1, Integer::sum);
  }

  /** Completes when a finite stream ends, after less than half of the manual's drain. */
  static CompletableFuture<Void> endOfStream() {
    return CompletableFuture.runAsync(
        () -> {}, CompletableFuture.delayedExecutor(8, TimeUnit.SECONDS));
  }

  @Override
  public StreamObserver<Item> echo(StreamObserver<Item> response) {
    return new StreamObserver<>() {
      @Override
      public void onNext(Item item) {
        created.merge(item.getName(), 1, Integer::sum);
        response.onNext(item);
      }

      @Override
      public void onError(Throwable reportedByTheClient) {}

      @Override
      public void onCompleted() {
        var unused =
            endOfStream()
                .thenRun(() -> {
                  response.onNext(Item.newBuilder().setName("last").build());
                  response.onCompleted();
                });
      }
    };
  }

  @Override
  public void watchItems(WatchItemsRequest request, StreamObserver<Item> response) {
    if (isFailing) {
      response.onError(Status.UNAVAILABLE.asException());
      return;
    }
    ((ServerCallStreamObserver<Item>) response).setOnCancelHandler(() -> streams.remove(response));
    if (request.getCount() >= 0) {
      response.onNext(Item.newBuilder().setName("hello").build());
    }
    streams.add(response);
  }

  /** Fails the open subscriptions, and all new ones until {@link #endOutage}. */
  void beginOutage() {
    isFailing = true;
    streams.forEach(each -> each.onError(Status.UNAVAILABLE.asException()));
    streams.clear();
  }

  void endOutage() {
    isFailing = false;
  }

  void broadcast(String note) {
    streams.forEach(each -> each.onNext(Item.newBuilder().setNote(note).build()));
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
