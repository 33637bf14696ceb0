package io.quorate.resilience;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** A gRPC server on a loopback port. Closing it also closes the channels that it has created. */
final class TestServer implements AutoCloseable {
  /** Computes the response to a unary request. */
  interface Handler {
    String handle(String request) throws Exception;
  }

  private final Server server;
  private final List<ManagedChannel> channels = new ArrayList<>();

  private TestServer(Server server) {
    this.server = server;
  }

  /**
   * Starts a server with one method.
   *
   * @param settings customizes the server, for example with a limit
   */
  static TestServer of(
      MethodDescriptor<String, String> method,
      ServerCallHandler<String, String> handler,
      Consumer<NettyServerBuilder> settings)
      throws IOException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .executor(Executors.newVirtualThreadPerTaskExecutor())
            .addService(
                ServerServiceDefinition.builder(
                        MethodDescriptor.extractFullServiceName(method.getFullMethodName()))
                    .addMethod(method, handler)
                    .build());
    settings.accept(builder);
    return new TestServer(builder.build().start());
  }

  /** Starts a server with one unary method, whose handler may block. */
  static TestServer unary(
      MethodDescriptor<String, String> method,
      Handler handler,
      Consumer<NettyServerBuilder> settings)
      throws IOException {
    return of(
        method,
        ServerCalls.asyncUnaryCall((request, response) -> {
          try {
            response.onNext(handler.handle(request));
            response.onCompleted();
          } catch (Exception e) {
            response.onError(e);
          }
        }),
        settings);
  }

  /** Returns a handler that forwards requests to another server. */
  static Handler forwardTo(Channel next, MethodDescriptor<String, String> method) {
    return request -> ClientCalls.blockingUnaryCall(next, method, CallOptions.DEFAULT, request);
  }

  int port() {
    return server.getPort();
  }

  ManagedChannel channel() {
    return keep(
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port()),
                InsecureChannelCredentials.create())
            .build());
  }

  ManagedChannel channel(Policy policy) {
    String target = "127.0.0.1:" + port();
    // #region policy-channel
    ManagedChannel channel =
        policy.channel(Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()));
    // #endregion
    return keep(channel);
  }

  private ManagedChannel keep(ManagedChannel channel) {
    channels.add(channel);
    return channel;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    server.shutdownNow();
  }
}
