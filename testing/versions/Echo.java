import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;

/** The application's own gRPC service, which needs neither Quorate nor protobuf. */
final class Echo implements AutoCloseable {
  private static final MethodDescriptor<String, String> METHOD =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("example.Echo/Echo")
          .build();

  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String value) {
      return new ByteArrayInputStream(value.getBytes(UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final Server server;

  Echo() throws IOException {
    ServerCalls.UnaryMethod<String, String> echo =
        (request, response) -> {
          response.onNext(request);
          response.onCompleted();
        };
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(
                ServerServiceDefinition.builder("example.Echo")
                    .addMethod(METHOD, ServerCalls.asyncUnaryCall(echo))
                    .build())
            .build()
            .start();
  }

  int port() {
    return server.getPort();
  }

  ManagedChannelBuilder<?> builder() {
    return Grpc.newChannelBuilder("127.0.0.1:" + port(), InsecureChannelCredentials.create());
  }

  void callDirectly() {
    callAndClose(builder().build());
  }

  static void callAndClose(ManagedChannel channel) {
    try {
      String response = ClientCalls.blockingUnaryCall(channel, METHOD, CallOptions.DEFAULT, "tea");
      Application.expect(response.equals("tea"), response);
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
