package io.quorate.benchmarks.subjects;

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

/** A gateway as a process. The service behind it and the client are in this process. */
final class RunningGateway implements AutoCloseable {
  private static final List<String> TOPICS = List.of("weather", "news");

  private final Protocol protocol;
  private final Server service;
  private final ChildProcess process;
  private final InetSocketAddress address;
  private final Queue<ManagedChannel> channels = new ConcurrentLinkedQueue<>();
  private final ManagedChannel channel;
  private final GreeterGrpc.GreeterBlockingStub stub;
  private final JsonClient http;

  private RunningGateway(Protocol protocol, Server service, ChildProcess process, int port) {
    this.protocol = protocol;
    this.service = service;
    this.process = process;

    address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    http = new JsonClient(address, protocol == Protocol.JSON_HTTP_2);
    channel = connect();
    stub = GreeterGrpc.newBlockingStub(channel);
  }

  /**
   * Starts one; it may not listen yet.
   *
   * @param options {@link GatewayRequests#GATEWAY} and {@link GatewayRequests#PROTOCOL}
   * @param directory for its files
   * @param environment of the process, besides that of this one
   */
  static RunningGateway start(
      Map<String, String> options, Path directory, Map<String, String> environment)
      throws IOException {
    GatewayProcess kind =
        GatewayProcess.valueOf(options.getOrDefault(GatewayRequests.GATEWAY, "QUORATE"));
    Server service =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Greeter())
            .addService(ProtoReflectionServiceV1.newInstance())
            .build()
            .start();
    int port = Ports.reserve();
    Command process =
        kind.command(directory, port, service.getPort())
            .environment(environment)
            .redirectTo(directory.resolve("gateway.log"));
    return new RunningGateway(
        Protocol.valueOf(options.getOrDefault(GatewayRequests.PROTOCOL, "GRPC")),
        service,
        process.start(),
        port);
  }

  /** Waits until the first call is answered. */
  void awaitAnswer() throws Exception {
    process.awaitReady(
        () -> {
          channel.resetConnectBackoff();
          call("first");
          return true;
        });
  }

  /** Makes a call, and looks at the answer. */
  void call(String name) throws IOException, InterruptedException {
    String answer = protocol == Protocol.GRPC ? greet(name) : post(name);
    if (!answer.contains("Hello, " + name)) {
      throw new IOException("%s (expected: Hello, %s)".formatted(answer, name));
    }
  }

  private String greet(String name) {
    return stub.greet(
            GreetRequest.newBuilder().setName(name).setLanguage("en").addAllTopics(TOPICS).build())
        .getText();
  }

  private String post(String name) throws IOException, InterruptedException {
    return http.post(
        "/v1/greetings/" + name, "{\"language\":\"en\",\"topics\":[\"weather\",\"news\"]}");
  }

  /** A connection of its own, for as long as this is open. */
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

  /** The processor time that it has used, with its children. */
  Duration cpu() {
    return processes()
        .flatMap(each -> each.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** The memory that it uses, with its children; what they share counts once. */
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
    service.shutdownNow();
  }
}
