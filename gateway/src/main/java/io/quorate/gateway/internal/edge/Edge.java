package io.quorate.gateway.internal.edge;

import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.call.Dispatcher;
import io.quorate.gateway.internal.call.RequestMemory;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.docs.DocsPages;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.HttpServer;
import io.quorate.gateway.internal.http.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;

/**
 * The side of the clients.
 *
 * @param listen where clients connect
 * @param status where metrics are
 * @param tls for encrypted connections
 * @param limits of each client
 * @param origins of web pages whose scripts may call
 * @param docs the path of a page that shows the routes
 * @param proxies that say who their clients are
 */
public record Edge(
    InetSocketAddress listen,
    Optional<InetSocketAddress> status,
    Optional<TlsFiles> tls,
    HttpLimits limits,
    Set<String> origins,
    Optional<String> docs,
    Optional<Proxies.Config> proxies) {

  /** What answers requests, behind all that stands before it. */
  public Exchange.Handler handler(RouteTable routes, RequestMeters meters, RequestMemory memory) {
    Exchange.Handler handler = new Dispatcher(routes, limits.messageBytes(), memory);
    if (docs.isPresent()) {
      handler = new DocsPages(docs.get(), routes, handler);
    }
    if (!origins.isEmpty()) {
      handler = new Cors(origins, handler);
    }
    handler = new AccessLog(Ticker.system(), meters, handler);
    return proxies.isPresent() ? new Proxies(proxies.get(), handler) : handler;
  }

  /** Listens. */
  public HttpServer start(Exchange.Handler handler) throws IOException {
    return HttpServer.start(listen, tls, limits, handler);
  }

  /** Whether a gateway that listens by another one can go on by this one. */
  public boolean isReachedLike(Edge other) {
    return listen.equals(other.listen)
        && status.equals(other.status)
        && tls.equals(other.tls)
        && limits.equals(other.limits);
  }
}
