package io.quorate.testsupport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.ServerCalls.UnaryMethod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;

/** A gRPC server and channel on loopback with one unary method, bytes to bytes. */
public final class ByteService implements AutoCloseable {
  /** Passes messages through as raw bytes. */
  public static final MethodDescriptor.Marshaller<byte[]> BYTES = new Bytes();

  private static final MethodDescriptor<byte[], byte[]> CALL =
      MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("quorate.test.Bytes/Call")
          .build();

  private final Server server;
  private final ManagedChannel channel;

  /** Starts the server, whose builder must have a loopback address. */
  public ByteService(ServerBuilder<?> builder, UnaryMethod<byte[], byte[]> method)
      throws IOException {
    var service = ServerServiceDefinition.builder("quorate.test.Bytes");
    service.addMethod(CALL, ServerCalls.asyncUnaryCall(method));
    server = builder.addService(service.build()).build().start();
    channel = channelTo(server.getPort());
  }

  public static ManagedChannel channelTo(int port) {
    return ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
  }

  public int port() {
    return server.getPort();
  }

  public Stub stub() {
    return new Stub(channel, CallOptions.DEFAULT);
  }

  public void stopServer() throws InterruptedException {
    server.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  /** A blocking stub like those that protoc generates. */
  public static final class Stub extends AbstractBlockingStub<Stub> {
    public Stub(Channel channel, CallOptions options) {
      super(channel, options);
    }

    @Override
    protected Stub build(Channel channel, CallOptions options) {
      return new Stub(channel, options);
    }

    public byte[] send(byte[] request) {
      return ClientCalls.blockingUnaryCall(getChannel(), CALL, getCallOptions(), request);
    }
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
