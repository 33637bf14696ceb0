package io.quorate.gateway.internal.edge;

import io.quorate.gateway.internal.call.Dispatcher;
import io.quorate.gateway.internal.call.RequestMemory;
import io.quorate.gateway.internal.call.RouteTable;
import io.quorate.gateway.internal.docs.DocsPages;
import io.quorate.gateway.internal.guard.AccessControl;
import io.quorate.gateway.internal.guard.GuardRules;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HttpLimits;
import io.quorate.gateway.internal.http.HttpServer;
import io.quorate.gateway.internal.http.TlsFiles;
import io.quorate.gateway.internal.http.Violation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The client-facing configuration.
 *
 * @param listen the address for clients
 * @param status the address for health checks and metrics
 * @param tls the files for TLS termination
 * @param limits the limits on connections and requests
 * @param cors the origins whose scripts may call the gateway
 * @param docs the documentation page and the OpenAPI document
 * @param proxies the trusted proxies in front of the gateway
 * @param features compression and request ids
 */
public record Edge(
    InetSocketAddress listen,
    Optional<InetSocketAddress> status,
    Optional<TlsFiles> tls,
    HttpLimits limits,
    Cors.Config cors,
    Optional<DocsPages.Config> docs,
    Optional<Proxies.Config> proxies,
    Features features) {

  /** Returns the access rules of the documentation. */
  public GuardRules docsRules() {
    return docs.isPresent() ? docs.get().rules() : GuardRules.none("docs");
  }

  /**
   * Builds the chain of handlers that a request passes.
   *
   * @param docsGuard enforces {@link #docsRules}
   */
  public Exchange.Handler handler(
      RouteTable routes, RequestMeters meters, RequestMemory memory, AccessControl docsGuard) {
    Exchange.Handler handler = new Dispatcher(routes, limits.messageBytes(), memory);
    if (docs.isPresent()) {
      handler = new DocsPages(docs.get().path(), docsGuard, routes, handler);
    }
    handler = Violation.rejectBefore(handler);
    if (!cors.origins().isEmpty()) {
      handler = new Cors(cors, handler, routes::forwardPreflight);
    }
    handler = features.around(handler, meters);
    return proxies.isPresent() ? new Proxies(proxies.get(), handler) : handler;
  }

  /** Starts the server. */
  public HttpServer start(RequestMeters meters, Exchange.Handler handler) throws IOException {
    HttpServer server = HttpServer.start(listen, tls, limits, handler);
    meters.observe(server.buffers());
    return server;
  }

  /** Returns whether a running gateway can switch between the two without a restart. */
  public boolean isReachedLike(Edge other) {
    return listen.equals(other.listen)
        && status.equals(other.status)
        && tls.equals(other.tls)
        && limits.equals(other.limits);
  }
}
