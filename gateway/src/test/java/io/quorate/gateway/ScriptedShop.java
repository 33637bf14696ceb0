package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.gateway.shop.Item;
import io.quorate.gateway.shop.ShopGrpc;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A shop service whose calls the test itself responds to, behind gateways started from a file. */
final class ScriptedShop implements AutoCloseable {
  final HttpClient client = HttpClient.newHttpClient();
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final List<Gateway> gateways = new ArrayList<>();
  private final Path file;
  private Server server;

  /** A call whose request has arrived. */
  record Call(ServerCall<Object, Object> server, Metadata headers, Object request) {
    void respond(Metadata responseHeaders, Item item) {
      server.sendHeaders(responseHeaders);
      server.sendMessage(item);
      server.close(Status.OK, new Metadata());
    }

    void respond() {
      respond(new Metadata(), Item.newBuilder().setName("tea").build());
    }

    List<String> header(String name) {
      List<String> values = new ArrayList<>();
      Iterable<String> all = headers.getAll(key(name));
      if (all != null) {
        all.forEach(values::add);
      }
      return values;
    }
  }

  ScriptedShop(Path directory) throws IOException {
    file = directory.resolve("gateway.yaml");
    server = listen(Ports.reserve());
  }

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  static Metadata metadata(String... namesAndValues) {
    Metadata metadata = new Metadata();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      metadata.put(key(namesAndValues[i]), namesAndValues[i + 1]);
    }
    return metadata;
  }

  @SuppressWarnings("unchecked") // The test sends the right type for each method.
  private Server listen(int port) throws IOException {
    ServerCallHandler<Object, Object> handler =
        (call, headers) -> {
          call.request(1);
          return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Object request) {
              calls.add(new Call(call, headers, request));
            }
          };
        };
    ServerServiceDefinition.Builder shop =
        ServerServiceDefinition.builder(ShopGrpc.getServiceDescriptor());
    for (MethodDescriptor<?, ?> method : ShopGrpc.getServiceDescriptor().getMethods()) {
      shop.addMethod((MethodDescriptor<Object, Object>) method, handler);
    }
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .addService(shop.build())
        .addService(ProtoReflectionServiceV1.newInstance())
        .build()
        .start();
  }

  int port() {
    return server.getPort();
  }

  void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  void restart(int port) throws IOException {
    server = listen(port);
  }

  /** Writes a file with the given top-level and route settings; HERE is the service's address. */
  Path write(String top, String route) throws IOException {
    String text =
        "listen: 127.0.0.1:0\n%s\nservices:\n- name: shop.Shop\n%s%s"
            .formatted(top, route.startsWith("to:") ? "" : "  to: HERE\n", route.indent(2));
    return Files.writeString(file, text.replace("HERE", "127.0.0.1:" + port()));
  }

  Gateway serve(String top, String route) throws IOException {
    gateways.add(Shop.start(write(top, route)));
    return gateways.getLast();
  }

  HttpRequest.Builder request(String path) {
    return Shop.request(gateways.getLast(), path);
  }

  CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofString());
  }

  CompletableFuture<HttpResponse<String>> get(String path) {
    return send(request(path));
  }

  Call next() throws InterruptedException {
    return calls.take();
  }

  /** Responds to the calls that arrive until the response is there. */
  HttpResponse<String> served(HttpRequest.Builder request) {
    CompletableFuture<HttpResponse<String>> response = send(request);
    await()
        .until(() -> {
          Call call = calls.poll();
          if (call != null) {
            call.respond();
          }
          return response.isDone();
        });
    return response.join();
  }

  @Override
  public void close() {
    client.shutdownNow();
    server.shutdownNow();
    gateways.forEach(Gateway::close);
  }
}
