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
 * Asks the guard of a service whether a call is made, and keeps what the client sends until it is
 * known.
 */
final class Admission implements Exchange.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final Exchange exchange;
  private final ClientProtocol client;
  private final Target target;
  private final RequestMemory memory;
  private final Queue<ByteBuf> waiting = new ArrayDeque<>();
  private final BufferBudget.Share waitingBytes;
  private boolean isComplete;
  private boolean isGone;
  private Exchange.@Nullable Listener next;

  private Admission(Exchange exchange, ClientProtocol client, Target target, RequestMemory memory) {
    this.exchange = exchange;
    this.client = client;
    this.target = target;
    this.memory = memory;
    this.waitingBytes = exchange.buffers().new Share();
  }

  /** Makes a call, or refuses it. */
  static Exchange.Listener ask(
      Exchange exchange, ClientProtocol client, Target target, RequestMemory memory) {
    exchange.routed(target.route());
    exchange.calls(target.label());
    Admission admission = new Admission(exchange, client, target, memory);
    Metadata headers;
    try {
      headers = HeaderTranslation.toMetadata(exchange);
    } catch (StatusRuntimeException e) {
      return admission.refuse(e);
    }
    CompletableFuture<Void> pass = target.backend().guard().check(exchange, headers);
    if (pass.isDone()) {
      return admission.begin(headers, pass);
    }
    var unused =
        pass.whenCompleteAsync(
            (done, problem) -> admission.goOn(headers, pass), exchange.eventLoop());
    return admission;
  }

  private Exchange.Listener begin(Metadata headers, CompletableFuture<Void> pass) {
    if (!pass.isCompletedExceptionally()) {
      return Relay.start(exchange, client, target, headers, memory);
    }
    Throwable problem = pass.exceptionNow();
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

  private void goOn(Metadata headers, CompletableFuture<Void> pass) {
    if (isGone) {
      return;
    }
    Exchange.Listener begun = begin(headers, pass);
    // More can arrive while this is passed on: it waits for its turn.
    for (ByteBuf data = waiting.poll(); data != null; data = waiting.poll()) {
      begun.onData(data);
      data.release();
    }
    waitingBytes.set(0);
    next = begun;
    if (isGone) {
      begun.onCancel();
    } else if (isComplete) {
      begun.onEnd();
    }
  }

  @Override
  public void onData(ByteBuf data) {
    if (next == null) {
      waiting.add(data.retain());
      waitingBytes.add(data.readableBytes());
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
    isGone = true;
    if (next != null) {
      next.onCancel();
    }
    waiting.forEach(ByteBuf::release);
    waiting.clear();
    waitingBytes.set(0);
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
