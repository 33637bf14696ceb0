package io.quorate.raft.internal.grpc;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.opentelemetry.context.Context;
import io.quorate.raft.transport.TransportException;
import io.quorate.raft.transport.grpc.PeerRefusal;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Calls to one node. They use the connection for entries, each with a stream of its own.
 *
 * <p><b>Failures.</b> A request was certainly not delivered if gRPC had no connection for its
 * stream, or if the node refused it with a {@link PeerRefusal}. In all other cases it may have been
 * delivered: gRPC does not report how far it got.
 */
final class Calls {
  private final PeerContext context;
  private final PeerStream stream;
  private final long bytesMax;

  /** The total size of the requests that are awaiting a response. */
  private final AtomicLong bytes = new AtomicLong();

  Calls(PeerContext context, PeerStream stream, long bytesMax) {
    this.context = context;
    this.stream = stream;
    this.bytesMax = bytesMax;
  }

  CompletableFuture<ByteBuffer> call(int group, ByteBuffer payload, long stamp) {
    int size = Short.BYTES + payload.remaining();
    CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
    if (size > context.config().messageBytesMax()) {
      return failed(
          response,
          "the request has %d bytes, which is too large: send a smaller request".formatted(size));
    }
    if (bytes.addAndGet(size) > bytesMax) {
      bytes.addAndGet(-size);
      return failed(
          response, "%d bytes of requests are awaiting responses: retry later".formatted(bytesMax));
    }
    // Release the bytes before the caller sees the response, so that it can send the next request
    // immediately.
    CompletableFuture<ByteBuffer> result =
        response.whenComplete((done, failure) -> bytes.addAndGet(-size));
    ByteBuffer head = ByteBuffer.allocate(Short.BYTES).putShort((short) group).flip();
    Outgoing request = Outgoing.of(head, payload.slice());
    Metadata headers = context.handshake().requestHeaders(context.node());
    headers.put(Wire.STAMP, ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
    TraceMetadata.put(Context.current(), headers);
    try {
      context.loop().execute(() -> begin(request, headers, response));
    } catch (RejectedExecutionException closed) {
      fail(response, false, "this transport is closed", null);
    }
    return result;
  }

  private CompletableFuture<ByteBuffer> failed(
      CompletableFuture<ByteBuffer> response, String reason) {
    fail(response, false, reason, null);
    return response;
  }

  private void fail(
      CompletableFuture<ByteBuffer> response,
      boolean mayBeDelivered,
      String reason,
      @Nullable Throwable cause) {
    String text =
        "node %s at %s: %s"
            .formatted(Long.toUnsignedString(context.node()), context.address(), reason);
    response.completeExceptionally(new TransportException(mayBeDelivered, text, cause));
  }

  /** Starts the gRPC call. Runs on the event loop. */
  private void begin(Outgoing request, Metadata headers, CompletableFuture<ByteBuffer> response) {
    ManagedChannel channel = stream.connection();
    if (channel == null) {
      PeerRefusal refusal = stream.refusal();
      String reason = refusal == null ? "it was not reached: retry later" : refusal.description();
      fail(response, false, reason, null);
      return;
    }
    AtomicBoolean sent = new AtomicBoolean();
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(context.config().callTimeout().toNanos(), NANOSECONDS)
            .withStreamTracerFactory(new SendTracer(sent));
    ClientCall<InputStream, ByteBuffer> call = channel.newCall(Wire.CALL, options);
    call.start(new Listener(response, sent), headers);
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  private final class Listener extends ClientCall.Listener<ByteBuffer> {
    private final CompletableFuture<ByteBuffer> response;
    private final AtomicBoolean sent;
    private @Nullable ByteBuffer message;

    Listener(CompletableFuture<ByteBuffer> response, AtomicBoolean sent) {
      this.response = response;
      this.sent = sent;
    }

    @Override
    public void onMessage(ByteBuffer result) {
      message = result;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ByteBuffer result = message;
      PeerRefusal refusal = Handshake.refusal(trailers);
      if (status.isOk() && result != null) {
        response.complete(result);
      } else if (refusal != null) {
        fail(response, false, refusal.description(), null);
      } else if (!sent.get()) {
        fail(response, false, "it was not reached: " + described(status), status.getCause());
      } else {
        fail(
            response,
            true,
            "no response; it may have processed the request: " + described(status),
            status.getCause());
      }
    }

    private String described(Status status) {
      String description = status.getDescription();
      return description == null
          ? status.getCode().name()
          : status.getCode().name() + ", " + description;
    }
  }

  /**
   * Records whether gRPC created the stream on a connection. If it did not, the request was
   * certainly not sent.
   */
  static final class SendTracer extends ClientStreamTracer.Factory {
    private final AtomicBoolean sent;

    SendTracer(AtomicBoolean sent) {
      this.sent = sent;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sending) {
          sent.set(true);
        }
      };
    }
  }
}
