package io.quorate.benchmarks.overload;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A gRPC server with a small thread pool and an unbounded queue, and a client channel to it. */
final class BusyServer implements AutoCloseable {
  private static final StringValue HELLO = StringValue.of("hello");

  private static final MethodDescriptor<StringValue, StringValue> METHOD =
      MethodDescriptor.<StringValue, StringValue>newBuilder()
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Service/Call")
          .setRequestMarshaller(ProtoUtils.marshaller(HELLO))
          .setResponseMarshaller(ProtoUtils.marshaller(HELLO))
          .build();

  private final ExecutorService workers;
  private final Server server;
  private final ManagedChannel channel;

  /**
   * Starts the server.
   *
   * @param work supplies the current processing time of a call
   */
  BusyServer(int threads, Supplier<Duration> work) throws IOException {
    workers = Executors.newFixedThreadPool(threads);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .executor(workers)
            .addService(
                ServerServiceDefinition.builder("Service")
                    .addMethod(
                        METHOD,
                        ServerCalls.asyncUnaryCall((request, response) -> {
                          pause(work.get());
                          response.onNext(request);
                          response.onCompleted();
                        }))
                    .build())
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()),
                InsecureChannelCredentials.create())
            .build();
  }

  private static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Makes a blocking call with a deadline. */
  String call(Duration timeout) {
    return ClientCalls.blockingUnaryCall(
            channel,
            METHOD,
            CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS),
            HELLO)
        .getValue();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    workers.shutdownNow();
  }
}
