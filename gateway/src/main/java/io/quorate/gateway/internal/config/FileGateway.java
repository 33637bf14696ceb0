package io.quorate.gateway.internal.config;

import io.grpc.ClientInterceptor;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.gateway.GatewayConfigException;
import io.quorate.gateway.internal.call.RequestMemory;
import io.quorate.gateway.internal.edge.Edge;
import io.quorate.gateway.internal.edge.RequestMeters;
import io.quorate.gateway.internal.edge.StatusPages;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.HttpServer;
import io.quorate.gateway.internal.http.Shutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gateway that is configured by a file, and can reload it. */
public final class FileGateway implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FileGateway.class);

  private final Edge edge;
  private final @Nullable StatusPages status;
  private final RequestMeters meters;
  private final LiveRoutes routes;
  private final HttpServer server;
  private final RequestMemory memory;
  private volatile @Nullable Serving serving;
  private volatile GatewayFile active;
  private volatile boolean isReloadRejected;
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /** The handler chain for one revision of the routes. */
  private record Serving(LiveRoutes.Revision revision, Exchange.Handler handler) {}

  private FileGateway(
      GatewayFile file, @Nullable StatusPages status, RequestMeters meters, LiveRoutes routes)
      throws IOException {
    this.edge = file.edge();
    this.status = status;
    this.meters = meters;
    this.routes = routes;
    this.memory = new RequestMemory(edge.limits().memoryBytes());
    this.server = edge.start(meters, this::handle);
    active = file;
    if (status != null) {
      observe(status.meters());
      status.serving(routes::isReady);
    }
  }

  private void observe(MeterRegistry registry) {
    Gauge.builder("quorate.gateway.config.rejected", () -> isReloadRejected ? 1 : 0)
        .register(registry);
    Gauge.builder("quorate.gateway.config.checksum", () -> active.checksum()).register(registry);
    Gauge.builder("quorate.gateway.endpoints.ejected", routes::ejectedEndpoints).register(registry);
    Gauge.builder("quorate.gateway.registry.stale", routes::staleViews).register(registry);
    FunctionCounter.builder("quorate.gateway.limits.fallbacks", routes, LiveRoutes::limitFallbacks)
        .register(registry);
  }

  private Exchange.Listener handle(Exchange exchange) {
    if (isStopping.get()) {
      // A busy connection cannot be closed safely between its requests.
      exchange.closeAfterResponse();
    }
    LiveRoutes.Revision revision = routes.revision();
    Serving now = serving;
    if (now == null || now.revision.number() != revision.number()) {
      now =
          new Serving(
              revision,
              revision.edge().handler(revision.table(), meters, memory, revision.docsGuard()));
      serving = now;
    }
    return now.handler.handle(exchange);
  }

  /**
   * Reads the file and starts listening.
   *
   * @param filters for the calls of all services
   * @param telemetry receives spans and metrics, unless it is null
   * @throws GatewayConfigException if the file is invalid
   * @throws IOException if an address cannot be bound
   */
  public static FileGateway start(
      Path path, List<ClientInterceptor> filters, @Nullable OpenTelemetry telemetry)
      throws IOException {
    GatewayFile file = GatewayFile.read(path);
    StatusPages status =
        file.edge().status().isPresent() ? new StatusPages(file.edge().status().get()) : null;
    MeterRegistry registry = status == null ? new CompositeMeterRegistry() : status.meters();
    LiveRoutes routes = new LiveRoutes(registry, filters);
    try {
      routes.change(file);
      warn(file);
      return new FileGateway(file, status, new RequestMeters(registry, telemetry), routes);
    } catch (IOException | RuntimeException e) {
      routes.close();
      if (status != null) {
        status.close();
      }
      throw e;
    }
  }

  private static void warn(GatewayFile file) {
    file.warnings().forEach(warning -> LOG.warn("gateway.config.warning why={}", warning));
  }

  /** Returns the server that clients connect to. */
  public HttpServer server() {
    return server;
  }

  /** Returns the active routes. */
  public LiveRoutes routes() {
    return routes;
  }

  /**
   * Reloads the configuration, from the same file or another one.
   *
   * @throws GatewayConfigException if the file is invalid; nothing changes in that case
   */
  public void change(Path path) {
    try {
      apply(path);
      isReloadRejected = false;
    } catch (GatewayConfigException e) {
      isReloadRejected = true;
      throw e;
    }
  }

  private void apply(Path path) {
    GatewayFile file = GatewayFile.read(path);
    if (!file.edge().isReachedLike(edge)) {
      throw new GatewayConfigException(
          path + ": listen, status, tls or limits have changed; restart the gateway to apply them");
    }
    routes.change(file);
    active = file;
    warn(file);
  }

  @Override
  public void close() {
    if (status != null) {
      status.stopping();
    }
    routes.builtin().drain();
    Shutdown shutdown = active.shutdown();
    if (!isStopping.getAndSet(true) && shutdown.delay().isPositive()) {
      delay(shutdown.delay());
    }
    server.drain(shutdown);
    routes.close(); // Upstream connections run on the server's event loops.
    server.close();
    if (status != null) {
      status.close();
    }
  }

  private static void delay(Duration delay) {
    LOG.info("gateway.shutdown.delayed delay={}", delay);
    try {
      Thread.sleep(delay);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
