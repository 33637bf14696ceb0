package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.stub.StreamObserver;
import io.quorate.gateway.shop.LateGrpc;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A test fixture with a shop service, a gateway in front of it, and an HTTP client. */
final class Shop implements AutoCloseable {
  final ShopService service = new ShopService();
  final Gateway gateway;
  private final Server server;
  private final ManagedChannel toService;
  private final HttpClient client = HttpClient.newHttpClient();

  Shop() throws IOException {
    this(0);
  }

  Shop(int gatewayPort) throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(service)
            .addService(ProtoReflectionServiceV1.newInstance())
            .intercept(ShopService.ECHO)
            .build()
            .start();
    toService = channel(server.getPort());
    gateway =
        Gateway.builder()
            .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), gatewayPort))
            .heartbeat(Duration.ofHours(1)) // A slow machine must not change the responses.
            .service(ShopProto.getDescriptor().findServiceByName("Shop"), toService)
            .start();
  }

  /**
   * Starts a gateway from a file, and waits until it has loaded the descriptors of all services.
   */
  static Gateway start(Path file, ClientInterceptor... filters) throws IOException {
    Gateway started = Gateway.start(file, filters);
    awaitDescriptors(started);
    return started;
  }

  static void awaitDescriptors(Gateway gateway) {
    await()
        .untilAsserted(() ->
            assertThat(gateway.routes()).noneMatch(line -> line.contains(" not known yet: ")));
  }

  /** The flow-control window is fixed: by default, gRPC grows it with the measured bandwidth. */
  static ManagedChannel channel(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port, InsecureChannelCredentials.create())
        .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
        .build();
  }

  ManagedChannel channelToService() {
    return toService;
  }

  static boolean isListening(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  int servicePort() {
    return server.getPort();
  }

  /** A service whose port is known before it starts. */
  static final class Late extends LateGrpc.LateImplBase implements AutoCloseable {
    private final int port;
    private @Nullable Server server;

    private Late(int port) {
      this.port = port;
    }

    int port() {
      return port;
    }

    void start() throws IOException {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
              .addService(this)
              .addService(ProtoReflectionServiceV1.newInstance())
              .build()
              .start();
    }

    @Override
    public void get(Empty request, StreamObserver<Empty> response) {
      response.onNext(request);
      response.onCompleted();
    }

    @Override
    public void close() {
      if (server != null) {
        server.shutdownNow();
      }
    }
  }

  static Late late() {
    return new Late(Ports.reserve());
  }

  int port() {
    return gateway.address().getPort();
  }

  HttpRequest.Builder request(String path) {
    return request(gateway, path);
  }

  static HttpRequest.Builder request(Gateway gateway, String path) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + gateway.address().getPort() + path))
        .version(HttpClient.Version.HTTP_1_1);
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(request(path));
  }

  HttpResponse<String> post(String path, String contentType, String body)
      throws IOException, InterruptedException {
    return send(
        request(path)
            .header("content-type", contentType)
            .POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return client.send(request.build(), BodyHandlers.ofString());
  }

  @Override
  public void close() {
    client.shutdownNow();
    gateway.close();
    toService.shutdownNow();
    server.shutdownNow();
  }
}
