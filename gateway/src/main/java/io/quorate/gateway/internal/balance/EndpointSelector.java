package io.quorate.gateway.internal.balance;

import io.grpc.CallOptions;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of an attempt that takes part in load balancing. Its methods may be called again, on any
 * thread, if the attempt could not be sent.
 */
public interface EndpointSelector {
  /** The call option that carries a selector. */
  CallOptions.Key<EndpointSelector> KEY = CallOptions.Key.create("quorate-endpoint-selector");

  /** The endpoints of a channel at one moment. */
  record Endpoints(List<SocketAddress> connected, List<SocketAddress> unreachable) {}

  /**
   * Selects the endpoint for the attempt; returns null if none is connected.
   *
   * @param next returns the child policy's next choice
   */
  @Nullable SocketAddress select(Supplier<SocketAddress> next, Endpoints endpoints);

  /** Counts the attempt among the streams of a connection, until it ends or moves to another. */
  void occupy(AtomicInteger streams);
}
