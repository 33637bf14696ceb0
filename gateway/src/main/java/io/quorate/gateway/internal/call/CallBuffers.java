package io.quorate.gateway.internal.call;

import io.grpc.MethodDescriptor;
import io.quorate.gateway.internal.http.BudgetQueue;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.BufferBudget.Level;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.IdleTimer;
import io.quorate.gateway.internal.http.OutOfBuffers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Charges one gRPC call to the {@link BufferBudget}. Confined to the call's event loop. Its methods
 * throw {@link OutOfBuffers} if the budget is exhausted.
 *
 * <p>An upstream may always send a full flow-control window, and a message is forwarded only when
 * it is complete, so back-pressure cannot reduce either amount. A call therefore reserves both
 * while it receives response data. It releases the reservation once it is idle, so that idle
 * streams do not use up the budget.
 *
 * <p>A broadcast would make all of its subscribers reserve a window together. Once admitted, a
 * subscription therefore reserves only the bytes that have arrived, until its client falls behind.
 *
 * <p>A call that cannot be repeated should not learn too late that its response does not fit. If
 * the method's latest response was large, the call waits while the budget is nearly full. It holds
 * no reservation while the service works, because that would limit the concurrency of slow methods.
 *
 * <p>The service's window is 32 to 256 KiB, by the budget, and a stream is idle after 3 s without
 * much traffic. It can therefore fail later if its client falls behind or its messages are large. A
 * subscription whose client falls behind, as many streams on one slow HTTP/2 connection do,
 * reserves its window, or is cut off if that does not fit. A response is large if it exceeded 64
 * KiB.
 */
final class CallBuffers {
  private static final int SMALL_BYTES = 16 << 10;

  private static final Duration RELEASE_AFTER_IDLE = Duration.ofSeconds(3);

  /** A unary call that has waited reserves for this long, so that the queue empties in steps. */
  private static final Duration RELEASE_AFTER_TURN = Duration.ofMillis(100);

  private final Exchange exchange;
  private final BufferBudget budget;
  private final boolean isStream;
  private final boolean isSubscription;
  private final int windowBytes;
  private final AtomicLong latestBytes;
  private final BufferBudget.Share request;
  private final BufferBudget.Share response;
  private @Nullable IdleTimer idleTimer;
  private long recentBytes;
  private long messageBytes;
  private long partialBytes;
  private boolean hasMessage;

  CallBuffers(Exchange exchange, Target target) {
    MethodDescriptor.MethodType type = target.method().getType();
    latestBytes = target.responseBytes();
    this.exchange = exchange;
    budget = exchange.buffers();
    isStream = CallRules.streamsResponses(type);
    windowBytes =
        type.serverSendsOneMessage() ? 0 : BufferBudget.serviceWindow(budget.limitBytes());
    isSubscription = windowBytes > 0 && target.rules().isSubscription();
    if (isSubscription) {
      budget.noteSubscription();
    }
    request = budget.new Share();
    response = budget.new Share();
  }

  /**
   * Reserves what the call needs before it is sent, and returns false if it has to wait.
   *
   * @param isFirst whether it is at the head of the queue already
   */
  boolean tryAdmit(boolean isFirst) {
    long bytes =
        isStream ? windowBytes + SMALL_BYTES : exchange.isReadOnly() ? 0 : 2 * latestBytes.get();
    if (bytes == 0) {
      return !budget.exceeds(Level.REFUSE_ALL);
    }
    if (!isStream && !isFirst) {
      boolean fits = response.tryReserve(bytes, Level.REFUSE_LARGE);
      response.set(0);
      return fits;
    }
    return (isFirst || queue().isEmpty())
        && tryReserve(bytes, isStream ? Level.REFUSE_WINDOWS : Level.REFUSE_LARGE);
  }

  boolean isSubscription() {
    return isSubscription;
  }

  BudgetQueue queue() {
    return budget.queue(exchange.eventLoop(), isStream);
  }

  /** Records the bytes of the request that {@link RequestMemory} does not count. */
  void holdRequest(long bytes) {
    if (bytes > SMALL_BYTES && !request.tryReserve(bytes, Level.REFUSE_GROWTH)) {
      throw budget.refuse();
    }
    request.set(bytes);
  }

  /** Records how much of the next response message has arrived. */
  void onPartialMessage(long bytes) {
    partialBytes = bytes;
    if (isSubscription) {
      reserve(bytes, Level.REFUSE_GROWTH);
      return;
    }
    boolean isLarge = !hasMessage && bytes > BufferBudget.SMALL_BYTES;
    if (isLarge && bytes > latestBytes.get()) {
      latestBytes.set(bytes);
    }
    Level ofReadOnly = isLarge ? Level.REFUSE_LARGE : Level.REFUSE_GROWTH;
    Level ofOthers = bytes > BufferBudget.SMALL_BYTES ? Level.REFUSE_GROWTH : Level.REFUSE_ALL;
    // Charge double, because each frame of the message may retain a larger read buffer.
    reserve(
        2 * bytes + (bytes > SMALL_BYTES ? windowBytes : 0),
        exchange.isReadOnly() || isStream ? ofReadOnly : ofOthers);
  }

  /** Records a response message that is about to be written. */
  void onMessage(int bytes) {
    partialBytes = 0;
    messageBytes = bytes;
    if (isSubscription) {
      response.set(0);
      return;
    }
    if (windowBytes == 0) {
      long large = bytes > BufferBudget.SMALL_BYTES ? bytes : 0;
      if (large != latestBytes.get()) {
        latestBytes.set(large);
      }

      response.set(0); // From here on, the write queue accounts for the response.
      return;
    }
    recentBytes += bytes;
    if (recentBytes > SMALL_BYTES) {
      recentBytes = 0;

      // Nothing accumulates while the client keeps up, so the stream goes on without its window.
      tryReserve(windowBytes + messageBytes, Level.REFUSE_WINDOWS);
      if (idleTimer != null) {
        idleTimer.progress();
      }
    }
    hasMessage = true;
  }

  /** Records that the client does not keep up. Its write queue now counts the last message. */
  void onClientBlocked() {
    if (isStream || isSubscription || response.bytes() > 0) {
      reserve(windowBytes, Level.REFUSE_GROWTH);
      response.set(Math.max(windowBytes, response.bytes() - messageBytes));
    }
  }

  /** Reserves space for the next message again, now that the last one has left the write queue. */
  void onClientWritable() {
    if (isSubscription) {
      response.set(0);
    } else if (response.bytes() > 0) {
      response.set(Math.max(response.bytes(), windowBytes + messageBytes));
    }
  }

  private void reserve(long bytes, Level level) {
    if (!tryReserve(bytes, level)) {
      throw budget.refuse();
    }
  }

  private boolean tryReserve(long bytes, Level level) {
    if (!response.tryReserve(bytes, level)) {
      return false;
    }
    if (idleTimer == null && (windowBytes > 0 || partialBytes == 0)) {
      idleTimer =
          new IdleTimer(
              exchange.eventLoop(),
              windowBytes > 0 ? RELEASE_AFTER_IDLE : RELEASE_AFTER_TURN,
              () -> partialBytes == 0 && exchange.isWritable(),
              this::releaseResponse);
    }
    return true;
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
}
