package io.quorate.gateway.internal.call;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.IdleTimer;
import java.time.Duration;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Charges one gRPC call to the {@link BufferBudget}. Confined to the call's event loop. Its methods
 * throw {@code UNAVAILABLE} if the budget is exhausted.
 *
 * <p>An upstream may always send a full flow-control window, and a message is forwarded only when
 * it is complete, so back-pressure cannot reduce either amount. A call therefore reserves both
 * while it receives response data. It releases the reservation once it is idle, so that idle
 * streams do not use up the budget.
 */
final class CallBuffers {
  private static final int SMALL_BYTES = 16 << 10;
  private static final int UNTRACKED_BYTES = 4 << 10;
  private static final Duration RELEASE_AFTER_IDLE = Duration.ofSeconds(3);

  private final Exchange exchange;
  private final BufferBudget budget;
  private final boolean isStream;
  private final int windowBytes;
  private final BufferBudget.Share request;
  private final BufferBudget.Share response;
  private @Nullable IdleTimer idleTimer;
  private long recentBytes;
  private long messageBytes;
  private long partialBytes;
  private boolean hasMessage;

  CallBuffers(Exchange exchange, MethodDescriptor.MethodType type) {
    this.exchange = exchange;
    budget = exchange.buffers();
    isStream = CallRules.streamsResponses(type);
    windowBytes =
        type.serverSendsOneMessage() ? 0 : BufferBudget.serviceWindow(budget.limitBytes());
    request = budget.new Share();
    response = budget.new Share();
  }

  void admit() {
    if (budget.exceeds(BufferBudget.Level.REFUSE_ALL)) {
      throw budget.refuse();
    }
    if (isStream) {
      reserve(windowBytes + SMALL_BYTES, BufferBudget.Level.REFUSE_LARGE);
    }
  }

  /** Records the bytes of the request that {@link RequestMemory} does not count. */
  void holdRequest(long bytes) {
    if (bytes > SMALL_BYTES && !request.tryReserve(bytes, BufferBudget.Level.REFUSE_GROWTH)) {
      throw budget.refuse();
    }
    request.set(bytes);
  }

  /** Records how much of the next response message has arrived. */
  void onPartialMessage(long bytes) {
    partialBytes = bytes;
    // Charge double, because each frame of the message retains a larger read buffer.
    reserve(
        2 * bytes + (bytes > SMALL_BYTES ? windowBytes : 0),
        !hasMessage && bytes > BufferBudget.SMALL_BYTES
            ? BufferBudget.Level.REFUSE_LARGE
            : BufferBudget.Level.REFUSE_GROWTH);
  }

  /** Records a response message that is about to be written. */
  void onMessage(int bytes) {
    partialBytes = 0;
    messageBytes = bytes;
    if (windowBytes == 0) {
      response.set(0); // From here on, the write queue accounts for the response.
      return;
    }
    recentBytes += bytes;
    if (recentBytes > SMALL_BYTES) {
      recentBytes = 0;
      reserve(windowBytes + messageBytes, BufferBudget.Level.REFUSE_GROWTH);
      if (idleTimer != null) {
        idleTimer.progress();
      }
    }
    hasMessage = true;
  }

  /** Records that the client does not keep up. Its write queue now counts the last message. */
  void onClientBlocked() {
    if (isStream || response.bytes() > 0) {
      reserve(windowBytes, BufferBudget.Level.REFUSE_GROWTH);
      response.set(Math.max(windowBytes, response.bytes() - messageBytes));
    }
  }

  /** Reserves space for the next message again, now that the last one has left the write queue. */
  void onClientWritable() {
    if (response.bytes() > 0) {
      response.set(Math.max(response.bytes(), windowBytes + messageBytes));
    }
  }

  private void reserve(long bytes, BufferBudget.Level level) {
    if (!response.tryReserve(bytes, level)) {
      throw budget.refuse();
    }
    if (idleTimer == null && windowBytes > 0) {
      idleTimer =
          new IdleTimer(
              exchange.eventLoop(),
              RELEASE_AFTER_IDLE,
              () -> partialBytes == 0 && exchange.isWritable(),
              this::releaseResponse);
    }
  }

  private void releaseResponse() {
    response.set(0);
    if (idleTimer != null) {
      idleTimer.cancel();
      idleTimer = null;
    }
  }

  void release() {
    request.set(0);
    releaseResponse();
  }

  /** Reports the progress of large messages, which gRPC assembles before the call sees them. */
  static final class Tracers extends ClientStreamTracer.Factory {
    private final LongConsumer onPartialMessage;

    Tracers(LongConsumer onPartialMessage) {
      this.onPartialMessage = onPartialMessage;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        private long bytes;

        @Override
        public void inboundMessage(int number) {
          bytes = 0;
        }

        @Override
        public void inboundWireSize(long more) {
          bytes += more;
          if (bytes > UNTRACKED_BYTES) {
            onPartialMessage.accept(bytes);
          }
        }
      };
    }
  }
}
