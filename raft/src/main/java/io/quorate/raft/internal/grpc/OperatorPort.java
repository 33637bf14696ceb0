package io.quorate.raft.internal.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.GrpcTls;
import io.quorate.raft.transport.grpc.GrpcTransport;
import io.quorate.raft.transport.grpc.PeerAddress;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives {@link io.quorate.raft.operator.OperatorService} access to a transport: serves operator
 * requests and gRPC health checks on its port, and calls other nodes. Thread-safe.
 */
public final class OperatorPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorPort.class);
  private static final int CALLS_MAX = 64;

  /**
   * Protobuf's tags of field 1: the service in a HealthCheckRequest, the status in its response.
   */
  private static final byte SERVICE_TAG = 0x0A;

  private static final byte STATUS_TAG = 0x08;
  private static final byte SERVING = 1;
  private static final byte NOT_SERVING = 2;

  private final GrpcTransport transport;

  /** Creates an instance, which accepts no calls until {@link #serve} is called. */
  public OperatorPort(GrpcTransport transport) {
    this.transport = transport;
  }

  /**
   * Starts serving operator requests and health checks, each on a virtual thread.
   *
   * @param health the health checks, keyed by the service name in a gRPC health check request
   */
  public void serve(UnaryOperator<byte[]> operator, Map<String, BooleanSupplier> health) {
    transport
        .net()
        .serve(
            List.of(
                service(Wire.OPERATE, isAuthenticated(), operator),
                service(Wire.HEALTH, false, request -> check(health, request))));
  }

  /** Returns whether clients must present a certificate. */
  public boolean isAuthenticated() {
    GrpcTls tls = transport.config().tls();
    return tls != null && tls.mutual();
  }

  private static byte[] check(Map<String, BooleanSupplier> health, byte[] request) {
    boolean isNamed =
        request.length >= 2 && request[0] == SERVICE_TAG && request[1] == request.length - 2;
    BooleanSupplier check =
        isNamed
            ? health.get(new String(request, 2, request[1], UTF_8))
            : request.length == 0 ? health.get("") : null;
    if (check == null) {
      throw Status.NOT_FOUND
          .withDescription(
              "service: unknown (expected: one of " + new TreeSet<>(health.keySet()) + ")")
          .asRuntimeException();
    }
    return new byte[] {STATUS_TAG, check.getAsBoolean() ? SERVING : NOT_SERVING};
  }

  private ServerServiceDefinition service(
      MethodDescriptor<InputStream, ByteBuffer> method,
      boolean requiresCertificate,
      UnaryOperator<byte[]> handler) {
    Semaphore permits = new Semaphore(CALLS_MAX);
    String prefix = GrpcTls.prefixOf(transport.cluster());
    return ServerServiceDefinition.builder(requireNonNull(method.getServiceName()))
        .addMethod(
            Wire.received(method),
            (call, headers) -> {
              if (requiresCertificate && !Handshake.hasCertificateName(call, prefix)) {
                call.close(
                    Status.PERMISSION_DENIED.withDescription(
                        "the certificate has no name in this cluster; it needs one such as "
                            + prefix
                            + "operator"),
                    new Metadata());
                return new ServerCall.Listener<>() {};
              }
              call.request(1);
              return new ServerCall.Listener<>() {
                @Override
                public void onMessage(ByteBuffer request) {
                  if (permits.tryAcquire()) {
                    Thread.startVirtualThread(() -> answer(call, handler, request, permits));
                  } else {
                    call.close(
                        Status.RESOURCE_EXHAUSTED.withDescription(
                            "too many concurrent calls (the limit is "
                                + CALLS_MAX
                                + "); retry later"),
                        new Metadata());
                  }
                }
              };
            })
        .build();
  }

  private static void answer(
      ServerCall<ByteBuffer, InputStream> call,
      UnaryOperator<byte[]> handler,
      ByteBuffer request,
      Semaphore permits) {
    Status status = Status.OK;
    try {
      byte[] answer = handler.apply(OperatorCalls.bytes(request));
      call.sendHeaders(new Metadata());
      call.sendMessage(new ByteArrayInputStream(answer));
    } catch (StatusRuntimeException refused) {
      status = refused.getStatus();
    } catch (RuntimeException e) {
      LOG.error("raft.operator.failed", e);
      status = Status.INTERNAL.withDescription(e.toString());
    } finally {
      permits.release();
    }
    call.close(status, new Metadata());
  }

  /**
   * Calls the operator service of another node, using this node's certificate, and blocks until it
   * responds.
   *
   * @throws TransportException if the call fails or times out
   */
  public byte[] call(long node, PeerAddress address, byte[] request, Duration timeout) {
    Net net = transport.net();
    ManagedChannel channel;
    try {
      channel = net.open(node, address, net.loop());
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      throw new TransportException(false, address + ": " + e.getMessage(), e);
    }
    try {
      return OperatorCalls.call(channel, Wire.OPERATE, request, timeout);
    } finally {
      net.release(channel);
    }
  }

  /** Returns the name of the cluster, with its {@link Lineage} if it has one. */
  public String qualifiedCluster() {
    return transport.qualifiedCluster();
  }

  /** Returns the address on which the transport listens. */
  public PeerAddress address() {
    return new PeerAddress(transport.config().bind().host(), transport.port());
  }

  /** Returns the effective addresses of the other nodes. */
  public Map<Long, PeerAddress> peers() {
    return transport.addresses();
  }

  /** Sets a function that overrides the peer addresses configured by the application. */
  public void overlay(UnaryOperator<Map<Long, PeerAddress>> function) {
    transport.overlay(function);
  }

  /** Stops accepting operator requests and health checks. */
  @Override
  public void close() {
    transport.net().serve(List.of());
  }
}
