package io.quorate.gateway.internal.config;

import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.call.RequestMemory;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.edge.RequestMeters;
import io.quorate.gateway.internal.edge.StatusPages;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A gateway that does what a file says. */
public final class FileGateway implements AutoCloseable {
  private final Edge edge;
  private final @Nullable StatusPages status;
  private final RequestMeters meters;
  private final LiveRoutes routes;
  private final HttpServer server;
  private final RequestMemory memory;
  private volatile @Nullable Serving serving;

  /** What answers the requests of one revision. */
  private record Serving(LiveRoutes.Revision revision, Exchange.Handler handler) {}

  private FileGateway(
      GatewayFile file, @Nullable StatusPages status, MeterRegistry registry, LiveRoutes routes)
      throws IOException {
    this.edge = file.edge();
    this.status = status;
    this.meters = new RequestMeters(registry);
    this.routes = routes;
    this.memory = new RequestMemory(edge.limits().memoryBytes());
    this.server = edge.start(this::handle);
    if (status != null) {
      status.serving(true);
    }
  }

  private Exchange.Listener handle(Exchange exchange) {
    LiveRoutes.Revision revision = routes.revision();
    Serving now = serving;
    if (now == null || now.revision.number() != revision.number()) {
      now = new Serving(revision, revision.edge().handler(revision.table(), meters, memory));
      serving = now;
    }
    return now.handler.handle(exchange);
  }

  /**
   * Starts.
   *
   * @param filters for the calls of all services
   * @throws GatewayConfigException if something in the file is wrong
   * @throws IOException if it cannot listen there
   */
  public static FileGateway start(Path path, List<ClientInterceptor> filters) throws IOException {
    GatewayFile file = GatewayFile.read(path);
    StatusPages status =
        file.edge().status().isPresent() ? new StatusPages(file.edge().status().get()) : null;
    MeterRegistry registry = status == null ? new CompositeMeterRegistry() : status.meters();
    LiveRoutes routes = new LiveRoutes(registry, filters);
    try {
      routes.change(file);
      return new FileGateway(file, status, registry, routes);
    } catch (IOException | RuntimeException e) {
      routes.close();
      if (status != null) {
        status.close();
      }
      throw e;
    }
  }

  /** The port for clients. */
  public HttpServer server() {
    return server;
  }

  /** The routes in force. */
  public LiveRoutes routes() {
    return routes;
  }

  /**
   * Does what another file says, or the same one after a change.
   *
   * @throws GatewayConfigException if something in it is wrong; then nothing changes
   */
  public void change(Path path) {
    GatewayFile file = GatewayFile.read(path);
    if (!file.edge().isReachedLike(edge)) {
      throw new GatewayConfigException(
          path + ": listen, status, tls or limits have changed (expected: a restart for these)");
    }
    routes.change(file);
  }

  @Override
  public void close() {
    if (status != null) {
      status.serving(false);
    }
    server.drain();
    routes.close(); // Its connections are on the threads of the server.
    server.close();
    if (status != null) {
      status.close();
    }
  }
}
