package io.quorate.raft.internal.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The client side of the operator service. Each call opens its own connection, because calls are
 * rare and must not be delayed by a reconnect backoff.
 */
public final class OperatorCalls {
  private OperatorCalls() {}

  /**
   * Calls a node from a process outside the cluster, and blocks until it responds.
   *
   * @param tls TLS settings whose certificate has a name in the node's cluster; {@code null} for
   *     plaintext
   * @throws TransportException if the call fails or times out
   */
  public static byte[] call(
      PeerAddress address, @Nullable GrpcTls tls, byte[] request, Duration timeout) {
    NettyChannelBuilder builder =
        Net.channelTo(address).proxyDetector(Net.NO_PROXY).disableServiceConfigLookUp();
    ManagedChannel channel =
        (tls == null ? builder.usePlaintext() : builder.sslContext(context(tls))).build();
    try {
      return call(channel, Wire.OPERATE, request, timeout);
    } finally {
      channel.shutdownNow();
    }
  }

  private static SslContext context(GrpcTls tls) {
    TlsContexts contexts = TlsContexts.of(tls);
    String name =
        NodeTrust.names(contexts.certificate()).stream()
            .filter(each -> each.matches("quorate://[^/]+/[^/]+"))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "tls: %s (expected: a certificate with a name such as URI:quorate://CLUSTER/operator)"
                        .formatted(tls.certificateChain())));
    try {
      return contexts.client(name.substring(0, name.lastIndexOf('/') + 1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Calls a method on an open channel, and blocks until it responds. */
  public static byte[] call(
      ManagedChannel channel,
      MethodDescriptor<InputStream, ByteBuffer> method,
      byte[] request,
      Duration timeout) {
    AtomicBoolean sent = new AtomicBoolean();
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<InputStream, ByteBuffer> call =
        channel.newCall(
            method,
            CallOptions.DEFAULT
                .withDeadlineAfter(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(new SendTracer(sent)));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(ByteBuffer message) {
            response.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(new ByteArrayInputStream(request));
    call.halfClose();
    // A fallback timeout: gRPC's deadline never fires if the transport's threads have been shut
    // down.
    Status status =
        end.completeOnTimeout(
                Status.DEADLINE_EXCEEDED, timeout.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (status.isOk() && response.isDone()) {
      return bytes(response.join());
    }
    boolean isRefused =
        status.getCode() == Status.Code.UNIMPLEMENTED
            || status.getCode() == Status.Code.PERMISSION_DENIED;
    throw new TransportException(
        sent.get() && !isRefused, channel.authority() + ": " + describe(status), status.getCause());
  }

  private static String describe(Status status) {
    Throwable cause = status.getCause();
    return switch (status.getCode()) {
      case UNIMPLEMENTED -> "its operator service is not running";
      case DEADLINE_EXCEEDED -> "no answer in time";
      default ->
          cause == null
              ? String.valueOf(status.getDescription())
              : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    };
  }

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
