package io.quorate.tcc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quorate.core.tx.remote.BranchHandler;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Serves a participant over gRPC on the loopback interface, with one method that takes raw bytes.
 */
final class GrpcBytes implements AutoCloseable {
  private static final MethodDescriptor<byte[], byte[]> CALL =
      MethodDescriptor.<byte[], byte[]>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("quorate.test.Bank/Move")
          .setRequestMarshaller(new Bytes())
          .setResponseMarshaller(new Bytes())
          .build();

  private final BranchHandler handler;
  private final Server server;
  private final ManagedChannel channel;

  GrpcBytes(BranchHandler handler) throws IOException {
    this.handler = handler;
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                ServerServiceDefinition.builder("quorate.test.Bank")
                    .addMethod(CALL, ServerCalls.asyncUnaryCall(this::serve))
                    .build())
            .intercept(TxGrpc.serverInterceptor())
            .build()
            .start();
    channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
  }

  private void serve(byte[] move, StreamObserver<byte[]> answer) {
    byte[] result;
    try {
      result = TxGrpc.resultOf(handler.handle(TxGrpc.current().orElseThrow(), move));
    } catch (Exception refused) {
      answer.onError(refused);
      return;
    }
    answer.onNext(result);
    answer.onCompleted();
  }

  Stub stub() {
    return new Stub(channel, CallOptions.DEFAULT);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  /** The equivalent of a generated blocking stub. */
  static final class Stub extends AbstractBlockingStub<Stub> {
    private Stub(Channel channel, CallOptions options) {
      super(channel, options);
    }

    @Override
    protected Stub build(Channel channel, CallOptions options) {
      return new Stub(channel, options);
    }

    byte[] move(byte[] request) {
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
