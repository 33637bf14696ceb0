package io.quorate.gateway.internal.proxy;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.quorate.gateway.internal.health.EndpointHealth;
import io.quorate.gateway.internal.http.LogThrottle;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * One server, with its health and a pool of idle connections for each event loop. Thread-safe; each
 * pool is confined to its loop.
 *
 * <p>Pooled connections close after 30 to 45 s of idleness. A request that cannot be repeated uses
 * only connections that were active within the last second, which avoids keep-alive timeouts of 2 s
 * or more.
 *
 * <p>An endpoint that cannot be connected to within 3 s, or fails the TLS handshake (10 s), is
 * skipped, and probed with one request every 2 s. If all are down, each request still tries up to
 * three.
 */
final class Endpoint {
  static final int CONNECT_TIMEOUT_MILLIS = 3_000;

  private static final int HANDSHAKE_TIMEOUT_SECONDS = 10;

  private final InetSocketAddress address;
  private final @Nullable SslContext tls;
  private final String tlsName;
  private final EndpointHealth health;
  private final LogThrottle failures = new LogThrottle();

  /** The most recently used connection comes first, so that surplus ones expire. */
  private final Map<EventLoop, Deque<UpstreamConnection>> pools = new ConcurrentHashMap<>();

  private volatile boolean isClosed;

  Endpoint(
      InetSocketAddress address,
      @Nullable SslContext tls,
      String tlsName,
      EndpointHealth.Group group) {
    this.health = new EndpointHealth(group, address);
    this.address = address;
    this.tls = tls;
    this.tlsName = tlsName;
  }

  InetSocketAddress address() {
    return address;
  }

  LogThrottle failures() {
    return failures;
  }

  EndpointHealth health() {
    return health;
  }

  /** Returns whether a host is this server's name or address. */
  boolean isNamed(String host) {
    return host.equalsIgnoreCase(tlsName)
        || host.equalsIgnoreCase(address.getHostString())
        || address.getAddress().equals(NetUtil.createInetAddressFromIpAddressString(host));
  }

  /** Returns a handler that verifies the server's name, or null for plain text. */
  @Nullable SslHandler newTlsHandler(ByteBufAllocator allocator) {
    if (tls == null) {
      return null;
    }
    SSLEngine engine = tls.newEngine(allocator, tlsName, address.getPort());
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // A property can change the default.
    engine.setSSLParameters(parameters);
    SslHandler handler = new SslHandler(engine);
    handler.setHandshakeTimeout(HANDSHAKE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    return handler;
  }

  /** Takes a pooled connection that has been idle for at most the given time, if there is one. */
  @Nullable UpstreamConnection borrow(EventLoop loop, long idleNanosMax) {
    UpstreamConnection connection = pool(loop).pollFirst();
    // Only a new connection shows that an endpoint is up again.
    if (connection != null && (health.isEjected() || connection.idleNanos() > idleNanosMax)) {
      // Closed after this turn. The caller's new socket would otherwise get the same file
      // descriptor, and with it the epoll events that are still pending for the old one.
      loop.execute(connection::close);
      return null;
    }
    return connection;
  }

  void giveBack(EventLoop loop, UpstreamConnection connection) {
    pool(loop).addFirst(connection);
    if (isClosed) {
      connection.close();
    }
  }

  void forget(EventLoop loop, UpstreamConnection connection) {
    pool(loop).removeLastOccurrence(connection);
  }

  private Deque<UpstreamConnection> pool(EventLoop loop) {
    Deque<UpstreamConnection> pool = pools.get(loop);
    return pool != null ? pool : pools.computeIfAbsent(loop, none -> new ArrayDeque<>());
  }

  /** Closes idle connections now, and the others after their requests. */
  void close() {
    isClosed = true;
    pools.forEach((loop, pool) -> {
      try {
        loop.execute(() -> List.copyOf(pool).reversed().forEach(UpstreamConnection::close));
      } catch (RejectedExecutionException stopped) {
        // A stopped event loop has closed its connections.
      }
    });
  }
}
