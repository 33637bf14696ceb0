package io.quorate.registry;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.quorate.testsupport.ByteService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** A gRPC proxy that forwards all calls to an etcd member and injects {@link Faults}. */
final class Proxy implements AutoCloseable {
  private final Channel member;
  private final Server server;
  private final ManagedChannel channel;

  Proxy(Channel etcd, Faults faults) {
    member = ClientInterceptors.intercept(etcd, faults);
    try {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
              .fallbackHandlerRegistry(new AllMethods())
              .build()
              .start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    channel =
        Grpc.newChannelBuilderForAddress(
                "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
            .disableRetry()
            .build();
  }

  /** Returns the client's channel to this proxy. */
  Channel channel() {
    return channel;
  }

  private final class AllMethods extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      MethodDescriptor<byte[], byte[]> method =
          MethodDescriptor.newBuilder(ByteService.BYTES, ByteService.BYTES)
              .setFullMethodName(name)
              .setType(MethodDescriptor.MethodType.UNKNOWN)
              .build();
      return ServerMethodDefinition.create(
          method, (call, headers) -> forward(call, headers, method));
    }
  }

  private ServerCall.Listener<byte[]> forward(
      ServerCall<byte[], byte[]> in, Metadata headers, MethodDescriptor<byte[], byte[]> method) {
    ClientCall<byte[], byte[]> out = member.newCall(method, CallOptions.DEFAULT);
    out.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata responseHeaders) {
            in.sendHeaders(responseHeaders);
          }

          @Override
          public void onMessage(byte[] message) {
            in.sendMessage(message);
            out.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            in.close(status, trailers);
          }
        },
        headers);
    out.request(1);
    in.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] message) {
        out.sendMessage(message);
        in.request(1);
      }

      @Override
      public void onHalfClose() {
        out.halfClose();
      }

      @Override
      public void onCancel() {
        out.cancel("the client has cancelled", null);
      }
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
  }
}
