package io.quorate.gateway.internal.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Exchange;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a route's access control before the upstream call starts. If the check is asynchronous, the
 * request body is buffered until it completes and then replayed to the {@link Relay}.
 */
final class Admission implements Exchange.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final Exchange exchange;
  private final ClientProtocol client;
  private final Target target;
  private final RequestMemory memory;
  private final Queue<ByteBuf> buffered = new ArrayDeque<>();
  private final BufferBudget.Share bufferedBytes;
  private boolean isComplete;
  private boolean isCancelled;
  private Exchange.@Nullable Listener next;

  private Admission(Exchange exchange, ClientProtocol client, Target target, RequestMemory memory) {
    this.exchange = exchange;
    this.client = client;
    this.target = target;
    this.memory = memory;
    this.bufferedBytes = exchange.buffers().new Share();
  }

  /** Checks access, then starts the upstream call or rejects the request. */
  static Exchange.Listener admit(
      Exchange exchange, ClientProtocol client, Target target, RequestMemory memory) {
    exchange.routed(target.route());
    exchange.calls(target.label());
    Admission admission = new Admission(exchange, client, target, memory);
    Metadata headers;
    try {
      headers = HeaderTranslation.toMetadata(exchange, target.admitsTransactions());
    } catch (StatusRuntimeException e) {
      return admission.refuse(e);
    }
    CompletableFuture<Void> accessCheck = target.backend().guard().check(exchange, headers);
    if (accessCheck.isDone()) {
      return admission.begin(headers, accessCheck);
    }
    var unused =
        accessCheck.whenCompleteAsync(
            (done, problem) -> admission.onCheckComplete(headers, accessCheck),
            exchange.eventLoop());
    return admission;
  }

  private Exchange.Listener begin(Metadata headers, CompletableFuture<Void> accessCheck) {
    if (!accessCheck.isCompletedExceptionally()) {
      return Relay.start(exchange, client, target, headers, memory);
    }
    Throwable problem = accessCheck.exceptionNow();
    if (problem instanceof StatusRuntimeException refusal) {
      return refuse(refusal);
    }
    LOG.error("gateway.call.broken method={}", target.method().getFullMethodName(), problem);
    return refuse(Status.INTERNAL.withDescription("the gateway has failed").asRuntimeException());
  }

  private Exchange.Listener refuse(StatusRuntimeException refusal) {
    Metadata trailers = refusal.getTrailers();
    client.end(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
    return Exchange.Listener.ANSWERED;
  }

  private void onCheckComplete(Metadata headers, CompletableFuture<Void> accessCheck) {
    if (isCancelled) {
      return;
    }
    Exchange.Listener listener = begin(headers, accessCheck);
    // Data that arrives during the replay is queued too, which preserves its order.
    for (ByteBuf data = buffered.poll(); data != null; data = buffered.poll()) {
      listener.onData(data);
      data.release();
    }
    bufferedBytes.set(0);
    next = listener;
    if (isCancelled) {
      listener.onCancel();
    } else if (isComplete) {
      listener.onEnd();
    }
  }

  @Override
  public void onData(ByteBuf data) {
    if (next == null) {
      buffered.add(data.retain());
      bufferedBytes.add(data.readableBytes());
    } else {
      next.onData(data);
    }
  }

  @Override
  public void onEnd() {
    isComplete = true;
    if (next != null) {
      next.onEnd();
    }
  }

  @Override
  public void onCancel() {
    isCancelled = true;
    if (next != null) {
      next.onCancel();
    }
    buffered.forEach(ByteBuf::release);
    buffered.clear();
    bufferedBytes.set(0);
  }

  @Override
  public void onWritable() {
    if (next != null) {
      next.onWritable();
    }
  }

  @Override
  public void onStall() {
    if (next != null) {
      next.onStall();
    }
  }
}
