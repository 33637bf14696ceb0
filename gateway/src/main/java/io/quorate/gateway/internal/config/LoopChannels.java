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
import io.quorate.gateway.internal.call.EndpointCalls;
import io.quorate.gateway.internal.http.BufferBudget;
import io.quorate.gateway.internal.http.Exchange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one upstream that keeps separate connections for each event loop, so that a call
 * stays on its client's thread. It also counts the calls in flight.
 */
final class LoopChannels extends Channel {
  private final BiFunction<EventLoop, @Nullable BufferBudget, ManagedChannel> open;
  private final Map<EventLoop, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final EventLoop control;
  private final EndpointCalls calls;
  private final String authority;
  private final AtomicInteger inFlight = new AtomicInteger();

  /**
   * Creates a channel whose per-loop channels are opened on first use.
   *
   * @param open opens the channel for an event loop
   * @param control the event loop for the gateway's own calls, such as reflection
   */
  LoopChannels(
      BiFunction<EventLoop, @Nullable BufferBudget, ManagedChannel> open,
      EventLoop control,
      EndpointCalls calls) {
    this.calls = calls;
    this.open = open;
    // Open one channel eagerly, so that an invalid target is rejected when it is configured.
    authority = on(control, null).authority();
    this.control = control;
  }

  EndpointCalls calls() {
    return calls;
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
