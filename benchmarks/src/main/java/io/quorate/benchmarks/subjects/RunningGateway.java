package io.quorate.benchmarks.subjects;

import static java.util.Objects.requireNonNull;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.quorate.benchmarks.greeting.GreetRequest;
import io.quorate.benchmarks.greeting.GreeterGrpc;
import io.quorate.benchmarks.subjects.GatewayRequests.Protocol;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import io.quorate.harness.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A gateway in a child process. The upstream service and the client run in this process. */
final class RunningGateway implements AutoCloseable {
  private static final List<String> TOPICS = List.of("weather", "news");
  private static final String GREETING = "{\"language\":\"en\",\"topics\":[\"weather\",\"news\"]}";

  /** The upstream's port, and how to stop it. */
  private record Service(int port, Runnable stop) {}

  private final Protocol protocol;
  private final Service service;
  private final ChildProcess process;
  private final InetSocketAddress address;
  private final Queue<ManagedChannel> channels = new ConcurrentLinkedQueue<>();
  private final ManagedChannel channel;
  private final GreeterGrpc.GreeterBlockingStub stub;
  private final JsonClient http;

  /**
   * The order payload, or {@code null} unless the protocol is {@link Protocol#JSON_2_KB}. Building
   * it would add to the startup time measured for the other protocols.
   */
  private final @Nullable Orders orders;

  private final @Nullable BearerTokens tokens;

  private RunningGateway(
      Protocol protocol,
      Service service,
      @Nullable Orders orders,
      @Nullable BearerTokens tokens,
      ChildProcess process,
      int port) {
    this.tokens = tokens;
    this.orders = orders;
    this.protocol = protocol;
    this.service = service;
    this.process = process;

    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    http = new JsonClient(address, protocol == Protocol.JSON_HTTP_2);
    channel = connect();
    stub = GreeterGrpc.newBlockingStub(channel);
  }

  /**
   * Starts a gateway without waiting until it is ready.
   *
   * @param options the subject's values for {@link GatewayRequests#GATEWAY} and {@link
   *     GatewayRequests#PROTOCOL}
   * @param directory the directory for its configuration and logs
   * @param environment additional environment variables
   */
  static RunningGateway start(
      Map<String, String> options, Path directory, Map<String, String> environment)
      throws IOException {
    GatewayProcess kind =
        GatewayProcess.valueOf(options.getOrDefault(GatewayRequests.GATEWAY, "QUORATE"));
    Protocol protocol = Protocol.valueOf(options.getOrDefault(GatewayRequests.PROTOCOL, "GRPC"));
    Service service = protocol == Protocol.HTTP ? httpService() : grpcService();
    String mix = options.get(BearerTokens.OPTION);
    BearerTokens tokens =
        mix == null ? null : new BearerTokens(BearerTokens.Mix.valueOf(mix), directory);
    int port = Ports.reserve();
    Command process =
        kind.command(directory, port, service.port())
            .environment(environment)
            .redirectTo(directory.resolve("gateway.log"));
    Orders orders = protocol == Protocol.JSON_2_KB ? new Orders() : null;
    return new RunningGateway(protocol, service, orders, tokens, process.start(), port);
  }

  private static Service grpcService() throws IOException {
    Server service =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Greeter())
            .addService(ProtoReflectionServiceV1.newInstance())
            .build()
            .start();
    return new Service(service.getPort(), service::shutdownNow);
  }

  private static Service httpService() {
    HttpGreeter service = new HttpGreeter();
    return new Service(service.port(), service::close);
  }

  /** Waits until a call through the gateway succeeds, and then lets each user make a first call. */
  void awaitReady() throws Exception {
    process.awaitReady(() -> {
      channel.resetConnectBackoff();
      call("first");
      return true;
    });
    for (String token : tokens == null ? List.<String>of() : tokens.all()) {
      var _ = http.post("/v1/greetings/first", GREETING, token);
    }
  }

  /** Makes a call, and checks the response. */
  void call(String name) throws IOException, InterruptedException {
    String path = "/v1/greetings/";
    switch (protocol) {
      case GRPC -> require(greet(name), "Hello, " + name);
      case JSON, JSON_HTTP_2 -> require(http.post(path + name, GREETING), "Hello, " + name);
      case JSON_2_KB -> place(requireNonNull(orders), name);
      case HTTP ->
          require(
              http.post(path + name, GREETING, tokens == null ? null : tokens.next()),
              HttpGreeter.response(path + name, GREETING));
    }
  }

  private void place(Orders order, String id) throws IOException, InterruptedException {
    order.check(id, http.post("/v1/orders/" + id, order.json()));
  }

  private static void require(String response, String expected) throws IOException {
    if (!response.contains(expected)) {
      throw new IOException("%s (expected: %s)".formatted(response, expected));
    }
  }

  private String greet(String name) {
    return stub.greet(
            GreetRequest.newBuilder().setName(name).setLanguage("en").addAllTopics(TOPICS).build())
        .getText();
  }

  /** Opens a new channel to the gateway, which {@link #close} shuts down. */
  ManagedChannel connect() {
    ManagedChannel connected =
        NettyChannelBuilder.forAddress(address, InsecureChannelCredentials.create())
            .directExecutor()
            .build();
    channels.add(connected);
    return connected;
  }

  private Stream<ProcessHandle> processes() {
    return Stream.concat(Stream.of(process.handle()), process.handle().descendants());
  }

  /** Returns the CPU time of the gateway and its child processes. */
  Duration cpu() {
    return processes()
        .flatMap(each -> each.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Returns the memory of the gateway and its child processes as proportional set size (PSS), which
   * counts shared pages once.
   */
  double mebibytes() throws IOException {
    double kibibytes = 0;
    for (ProcessHandle each : processes().toList()) {
      for (String line : Files.readAllLines(Path.of("/proc/" + each.pid() + "/smaps_rollup"))) {
        if (line.startsWith("Pss:")) {
          kibibytes += Double.parseDouble(line.replaceAll("\\D", ""));
        }
      }
    }
    return kibibytes / 1024;
  }

  @Override
  public void close() {
    http.close();
    channels.forEach(ManagedChannel::shutdownNow);
    process.close();
    service.stop().run();
  }
}
