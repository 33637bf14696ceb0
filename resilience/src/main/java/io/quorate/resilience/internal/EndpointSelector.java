package io.quorate.resilience.internal;

import io.grpc.CallOptions;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Supplier;

/**
 * Replaces the circuit breakers of {@code quorate_breaker} for one attempt. A proxy needs that: its
 * channels share the health of an endpoint, and only the proxy can distinguish a slow client from a
 * slow server.
 */
public interface EndpointSelector {
  /** The call option that carries a selector. */
  CallOptions.Key<EndpointSelector> KEY = CallOptions.Key.create("quorate-endpoint-selector");

  /**
   * Selects the endpoint for the attempt. May be called again, on any thread, if the attempt could
   * not be sent there.
   *
   * @param next returns the child policy's next choice
   * @param connected all endpoints with a working connection; not empty
   */
  SocketAddress select(Supplier<SocketAddress> next, List<SocketAddress> connected);
}
