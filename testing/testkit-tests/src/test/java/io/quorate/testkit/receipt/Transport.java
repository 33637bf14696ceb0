package io.quorate.testkit.receipt;

import com.sun.net.httpserver.HttpServer;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.remote.grpc.TxGrpc;
import io.quorate.core.tx.remote.http.HttpParticipant;
import io.quorate.core.tx.remote.http.TxHttp;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.function.Function;

/** The transports over which a step can call its participant. */
enum Transport {
  LOCAL,
  HTTP,
  GRPC;

  /** A participant that can be called until it is closed. */
  record Link(Function<BranchRef, Verdict> call, Runnable stop) implements AutoCloseable {
    @Override
    public void close() {
      stop.run();
    }
  }

  private static final class Empty implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      return new byte[0];
    }
  }

  Link to(Function<BranchRef, Verdict> participant) throws IOException {
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return switch (this) {
      case LOCAL -> new Link(participant, () -> {});
      case HTTP -> http(loopback, participant);
      case GRPC -> grpc(loopback, participant);
    };
  }

  private static Link http(InetSocketAddress address, Function<BranchRef, Verdict> participant)
      throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    server.createContext("/", TxHttp.participant((ref, body) -> participant.apply(ref)));
    server.start();
    var client =
        HttpParticipant.builder(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
            .connectTimeout(Duration.ofMinutes(1))
            .timeout(Duration.ofMinutes(1))
            .build();
    return new Link(
        ref -> client.call(ref, new byte[0]),
        () -> {
          client.close();
          server.stop(0);
        });
  }

  private static Link grpc(InetSocketAddress address, Function<BranchRef, Verdict> participant)
      throws IOException {
    var method =
        MethodDescriptor.newBuilder(new Empty(), new Empty())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("test.Bank/Call")
            .build();
    var service =
        ServerServiceDefinition.builder("test.Bank")
            .addMethod(
                method,
                ServerCalls.asyncUnaryCall((request, response) -> {
                  try {
                    response.onNext(
                        TxGrpc.resultOf(participant.apply(TxGrpc.current().orElseThrow())));
                    response.onCompleted();
                  } catch (StatusRuntimeException verdict) {
                    response.onError(verdict);
                  }
                }))
            .build();
    Server server =
        NettyServerBuilder.forAddress(address)
            .addService(ServerInterceptors.intercept(service, TxGrpc.serverInterceptor()))
            .build()
            .start();
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
            .build();
    return new Link(
        ref -> {
          try {
            return new Verdict.Ok(
                ClientCalls.blockingUnaryCall(
                    ClientInterceptors.intercept(channel, TxGrpc.attach(ref)),
                    method,
                    CallOptions.DEFAULT,
                    new byte[0]));
          } catch (StatusRuntimeException failed) {
            return TxGrpc.verdictOf(failed);
          }
        },
        () -> {
          channel.shutdownNow();
          server.shutdownNow();
        });
  }
}
