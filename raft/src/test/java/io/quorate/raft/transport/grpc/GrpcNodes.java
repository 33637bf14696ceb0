package io.quorate.raft.transport.grpc;

import io.quorate.harness.Ports;
import io.quorate.raft.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Creates transports on the loopback interface and configures them as each other's peers. Ports are
 * reserved, so a node can restart on the same port.
 */
public final class GrpcNodes {
  public static final String HOST = "127.0.0.1";

  private final Map<Long, PeerAddress> addresses = new HashMap<>();
  private final Map<Long, GrpcTransport> transports = new HashMap<>();

  /**
   * Sets long timeouts, so that a slow machine does not fail tests that do not depend on a timeout.
   */
  static GrpcTransportConfig.Builder withLongTimeouts(GrpcTransportConfig.Builder builder) {
    Duration minute = Duration.ofMinutes(1);
    return builder.connectTimeout(minute).callTimeout(minute).keepAlive(minute);
  }

  GrpcTransport create(long node, UnaryOperator<GrpcTransportConfig.Builder> with) {
    PeerAddress bind =
        Objects.requireNonNullElseGet(
            addresses.get(node), () -> new PeerAddress(HOST, Ports.reserve()));
    GrpcTransportConfig.Builder builder =
        withLongTimeouts(GrpcTransportConfig.builder("test", node, bind)).peers(addresses);
    return new GrpcTransport(with.apply(builder).build());
  }

  void started(long node, Transport transport) {
    GrpcTransport grpc = (GrpcTransport) transport;
    addresses.put(node, new PeerAddress(HOST, grpc.port()));
    transports.put(node, grpc);
    transports.values().forEach(each -> each.peers(addresses));
  }
}
