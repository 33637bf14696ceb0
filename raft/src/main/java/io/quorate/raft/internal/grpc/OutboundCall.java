package io.quorate.raft.internal.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.context.Context;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call to another node, with one request or a batch. It is never repeated.
 *
 * <p><b>Failures.</b> A request was certainly not delivered if gRPC had no connection for its
 * stream, or if the node refused it with a {@link PeerRefusal}. In all other cases it may have been
 * delivered: gRPC does not report how far it got.
 */
final class OutboundCall extends ClientCall.Listener<ByteBuffer> {
  /** The headers that the requests of a batch have in common. */
  record Shared(int group, long stamp, SpanContext trace) {}

  record Request(
      Shared shared, ByteBuffer payload, long queuedNanos, CompletableFuture<ByteBuffer> response) {
    /** Returns its size in a batch. */
    int size() {
      return Integer.BYTES + payload.remaining();
    }
  }

  private static final String NO_RESPONSE = "no response; it may have processed the request: ";

  private final PeerContext context;
  private final List<Request> requests;
  private final AtomicBoolean sent = new AtomicBoolean();

  OutboundCall(PeerContext context, List<Request> requests) {
    this.context = context;
    this.requests = requests;
  }

  /** A streaming call costs one more write, so a single request does not use it. */
  private boolean isBatch() {
    return requests.size() > 1;
  }

  /** Starts the call. Runs on the event loop. */
  void begin(PeerStream stream) {
    ManagedChannel channel = stream.connection();
    if (channel == null) {
      PeerRefusal refusal = stream.refusal();
      String reason = refusal == null ? "it was not reached: retry later" : refusal.description();
      failAll(false, reason, null);
      return;
    }
    Request last = requests.getLast();
    Metadata headers = context.handshake().requestHeaders(context.node());
    headers.put(Wire.STAMP, ByteBuffer.allocate(Long.BYTES).putLong(last.shared.stamp).array());
    TraceMetadata.put(Context.root().with(Span.wrap(last.shared.trace)), headers);
    long waitedNanos = context.config().ticker().nanos() - last.queuedNanos;
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(context.config().callTimeout().toNanos() - waitedNanos, NANOSECONDS)
            .withStreamTracerFactory(new SendTracer(sent));
    ClientCall<InputStream, ByteBuffer> call =
        channel.newCall(isBatch() ? Wire.CALLS : Wire.CALL, options);
    call.start(this, headers);
    call.request(requests.size());
    ByteBuffer head = ByteBuffer.allocate(Short.BYTES).putShort((short) last.shared.group).flip();
    ByteBuffer body =
        isBatch() ? BatchWire.join(requests.stream().map(Request::payload).toList()) : last.payload;
    call.sendMessage(Outgoing.of(head, body));
    call.halfClose();
  }

  @Override
  public void onMessage(ByteBuffer message) {
    if (!isBatch()) {
      requests.getFirst().response.complete(message);
      return;
    }
    while (message.hasRemaining()) {
      BatchWire.Response next = BatchWire.Response.read(message);
      CompletableFuture<ByteBuffer> response = requests.get(next.position()).response;
      if (next.isFailure()) {
        response.completeExceptionally(failure(context, true, NO_RESPONSE + next.reason(), null));
      } else {
        response.complete(next.bytes());
      }
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    PeerRefusal refusal = Handshake.refusal(trailers);
    String description = status.getDescription();
    String cause = status.getCode() + (description == null ? "" : ", " + description);
    if (refusal != null) {
      failAll(false, refusal.description(), null);
    } else if (!sent.get()) {
      failAll(false, "it was not reached: " + cause, status.getCause());
    } else {
      failAll(true, NO_RESPONSE + cause, status.getCause());
    }
  }

  /** Fails the requests that have no response yet. */
  void failAll(boolean mayBeDelivered, String reason, @Nullable Throwable cause) {
    for (Request each : requests) {
      if (!each.response.isDone()) {
        each.response.completeExceptionally(failure(context, mayBeDelivered, reason, cause));
      }
    }
  }

  static TransportException failure(
      PeerContext peer, boolean mayBeDelivered, String reason, @Nullable Throwable cause) {
    String text =
        "node %s at %s: %s".formatted(Long.toUnsignedString(peer.node()), peer.address(), reason);
    return new TransportException(mayBeDelivered, text, cause);
  }
}
