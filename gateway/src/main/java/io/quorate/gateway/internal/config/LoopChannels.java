package io.quorate.gateway.internal.config;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import io.quorate.gateway.internal.call.Backend;
import io.quorate.gateway.internal.call.ClientDeadline;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The way to a service, with connections for each event loop that has clients: a call needs no
 * other thread than that of its client. Knows how many calls there are.
 */
final class LoopChannels extends Channel {
  private final BiFunction<EventLoop, @Nullable BufferBudget, ManagedChannel> open;
  private final Map<EventLoop, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final EventLoop control;
  private final String authority;
  private final AtomicInteger inFlight = new AtomicInteger();

  /**
   * Channels that are opened when they are needed.
   *
   * @param open opens one on an event loop
   * @param control the event loop for calls that no client has made
   */
  LoopChannels(
      BiFunction<EventLoop, @Nullable BufferBudget, ManagedChannel> open, EventLoop control) {
    this.open = open;
    // At once, so that a wrong target is refused before a call needs it.
    authority = on(control, null).authority();
    this.control = control;
  }

  int inFlight() {
    return inFlight.get();
  }

  private ManagedChannel on(EventLoop loop, @Nullable BufferBudget budget) {
    return channels.computeIfAbsent(loop, missing -> open.apply(loop, budget));
  }

  /** Makes the connections that wait in backoff try again now. */
  void reconnect() {
    channels.values().forEach(ManagedChannel::resetConnectBackoff);
  }

  void shutdown() {
    channels.values().forEach(ManagedChannel::shutdown);
  }

  void shutdownNow() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  @Override
  public String authority() {
    return authority;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    Exchange exchange = Backend.exchange(options);
    ManagedChannel channel =
        exchange == null ? on(control, null) : on(exchange.eventLoop(), exchange.buffers());
    return new SimpleForwardingClientCall<>(
        channel.newCall(method, ClientDeadline.hidden(options))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        inFlight.incrementAndGet();
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                inFlight.decrementAndGet();
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
