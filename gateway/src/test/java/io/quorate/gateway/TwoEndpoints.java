package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.CreateItemRequest;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.harness.Ports;
import io.quorate.registry.Instance;
import io.quorate.registry.Registry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A gateway in front of two instances of an HTTP or gRPC service, with fault injection in the
 * second.
 */
final class TwoEndpoints implements AutoCloseable {
  enum Fault {
    NONE,
    DEAD,
    HANGS,
    UNAVAILABLE
  }

  final AtomicInteger servedBySecond = new AtomicInteger();
  private final boolean isGrpc;
  private final int secondPort = Ports.reserve();
  private final HttpClient client = HttpClient.newHttpClient();
  private final Runnable stopFirst;
  private final Gateway gateway;
  private Runnable stopSecond;
  private volatile Fault fault = Fault.NONE;

  /** With a registry, {@code etcd} is its address; without one, the route lists both addresses. */
  TwoEndpoints(
      Path files, boolean isGrpc, String settings, @Nullable Registry registry, String etcd)
      throws Exception {
    this.isGrpc = isGrpc;
    int firstPort = Ports.reserve();
    stopFirst = listen(firstPort);
    stopSecond = listen(secondPort);
    String to =
        "['%1$s:%2$d', '%1$s:%3$d']"
            .formatted(isGrpc ? "127.0.0.1" : "http://127.0.0.1", firstPort, secondPort);
    if (registry != null) {
      to = "'registry:///shop" + firstPort + "'";
      for (int port : List.of(firstPort, secondPort)) {
        registry
            .register(
                Instance.of("shop" + firstPort, "127.0.0.1")
                    .port(isGrpc ? Instance.GRPC : "http", port))
            .published()
            .get();
      }
    }
    String yaml =
        "listen: 127.0.0.1:0\n%s\n%s: [{name: shop.Shop, to: %s, %s}]"
            .formatted(
                registry == null ? "" : "etcd: " + etcd,
                isGrpc ? "services" : "routes",
                to,
                settings);
    gateway = Shop.start(Files.writeString(files.resolve(firstPort + ".yaml"), yaml));
    awaitSecond();
  }

  private Fault faultAt(int port) {
    Fault now = port == secondPort ? fault : Fault.NONE;
    if (port == secondPort && now == Fault.NONE) {
      servedBySecond.incrementAndGet();
    }
    return now;
  }

  private Runnable listen(int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    if (isGrpc) {
      Server server =
          NettyServerBuilder.forAddress(address)
              .directExecutor()
              .addService(ProtoReflectionServiceV1.newInstance())
              .addService(
                  new ShopGrpc.ShopImplBase() {
                    @Override
                    public void createItem(
                        CreateItemRequest request, StreamObserver<Item> response) {
                      Fault now = faultAt(port);
                      if (now == Fault.UNAVAILABLE) {
                        response.onError(Status.UNAVAILABLE.asException());
                      } else if (now == Fault.NONE) {
                        response.onNext(request.getItem());
                        response.onCompleted();
                      }
                    }
                  })
              .build()
              .start();
      return server::shutdownNow;
    }
    HttpServer server = HttpServer.create(address, 500);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          Fault now = faultAt(port);
          if (now != Fault.HANGS) {
            exchange.sendResponseHeaders(now == Fault.NONE ? 200 : 503, -1);
            exchange.close();
          }
        });
    server.setExecutor(Thread::startVirtualThread);
    server.start();
    return () -> server.stop(0);
  }

  void setFault(Fault next) throws IOException {
    if (next == Fault.DEAD) {
      stopSecond.run();
    } else if (fault == Fault.DEAD) {
      stopSecond = listen(secondPort);
    }
    fault = next;
  }

  CompletableFuture<Integer> post() {
    HttpRequest request =
        Shop.request(gateway, "/v1/items").POST(HttpRequest.BodyPublishers.ofString("{}")).build();
    return client
        .sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .thenApply(HttpResponse::statusCode);
  }

  /** Sends requests until the second instance has served several. */
  void awaitSecond() {
    int before = servedBySecond.get();
    await().until(() -> post().get() == 200 && servedBySecond.get() >= before + 3);
  }

  @Override
  public void close() {
    client.shutdownNow();
    gateway.close();
    stopFirst.run();
    stopSecond.run();
  }
}
