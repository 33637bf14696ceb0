package io.quorate.raft.transport.grpc;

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
  private final PeerStream lane;
  private final long bytesMax;

  /** The size of the requests that are not answered yet. */
  private final AtomicLong bytes = new AtomicLong();

  Calls(PeerContext context, PeerStream lane, long bytesMax) {
    this.context = context;
    this.lane = lane;
    this.bytesMax = bytesMax;
  }

  CompletableFuture<ByteBuffer> call(int group, ByteBuffer question, long stamp) {
    int size = Short.BYTES + question.remaining();
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    if (size > context.config().messageBytesMax()) {
      return failed(
          answer,
          "the request has %d bytes, which is too large: send a smaller request".formatted(size));
    }
    if (bytes.addAndGet(size) > bytesMax) {
      bytes.addAndGet(-size);
      return failed(
          answer, "%d bytes of requests are awaiting responses: retry later".formatted(bytesMax));
    }
    // Release the bytes before the answer is visible, so that its caller can send the next request
    // at once.
    CompletableFuture<ByteBuffer> given =
        answer.whenComplete((done, failure) -> bytes.addAndGet(-size));
    ByteBuffer head = ByteBuffer.allocate(Short.BYTES).putShort((short) group).flip();
    Outgoing request = Outgoing.of(head, question.slice());
    Metadata headers = context.handshake().introduce(context.node());
    headers.put(Wire.STAMP, ByteBuffer.allocate(Long.BYTES).putLong(stamp).array());
    TraceMetadata.put(Context.current(), headers);
    try {
      context.loop().execute(() -> begin(request, headers, answer));
    } catch (RejectedExecutionException closed) {
      fail(answer, false, "this transport is closed", null);
    }
    return given;
  }

  private CompletableFuture<ByteBuffer> failed(CompletableFuture<ByteBuffer> answer, String why) {
    fail(answer, false, why, null);
    return answer;
  }

  private void fail(
      CompletableFuture<ByteBuffer> answer,
      boolean mayBeDelivered,
      String why,
      @Nullable Throwable cause) {
    String text =
        "node %s at %s: %s"
            .formatted(Long.toUnsignedString(context.node()), context.address(), why);
    answer.completeExceptionally(new TransportException(mayBeDelivered, text, cause));
  }

  /** On the loop. */
  private void begin(Outgoing request, Metadata headers, CompletableFuture<ByteBuffer> answer) {
    ManagedChannel channel = lane.connection();
    if (channel == null) {
      PeerRefusal refusal = lane.refusal();
      String why = refusal == null ? "it was not reached: retry later" : refusal.words();
      fail(answer, false, why, null);
      return;
    }
    AtomicBoolean sent = new AtomicBoolean();
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadlineAfter(context.config().callTimeout().toNanos(), NANOSECONDS)
            .withStreamTracerFactory(new Tracing(sent));
    ClientCall<InputStream, ByteBuffer> call = channel.newCall(Wire.CALL, options);
    call.start(new Listener(answer, sent), headers);
    call.request(1);
    call.sendMessage(request);
    call.halfClose();
  }

  private final class Listener extends ClientCall.Listener<ByteBuffer> {
    private final CompletableFuture<ByteBuffer> answer;
    private final AtomicBoolean sent;
    private @Nullable ByteBuffer message;

    Listener(CompletableFuture<ByteBuffer> answer, AtomicBoolean sent) {
      this.answer = answer;
      this.sent = sent;
    }

    @Override
    public void onMessage(ByteBuffer given) {
      message = given;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      ByteBuffer given = message;
      PeerRefusal refusal = Handshake.refusal(trailers);
      if (status.isOk() && given != null) {
        answer.complete(given);
      } else if (refusal != null) {
        fail(answer, false, refusal.words(), null);
      } else if (!sent.get()) {
        fail(answer, false, "it was not reached: " + described(status), status.getCause());
      } else {
        fail(
            answer,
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

  /** Notes whether gRPC had a connection to begin the stream on. */
  static final class Tracing extends ClientStreamTracer.Factory {
    private final AtomicBoolean sent;

    Tracing(AtomicBoolean sent) {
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
