package io.quorate.gateway.internal.edge;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Serves {@code /health} and {@code /ready} for load balancers and {@code /metrics} for Prometheus.
 */
public final class StatusPages implements AutoCloseable {
  private final PrometheusMeterRegistry meters =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private final HttpServer server;
  private final AtomicBoolean hasJvmMeters = new AtomicBoolean();
  private volatile boolean isServing;
  private volatile BooleanSupplier isLoaded = () -> false;

  /**
   * Starts listening.
   *
   * @throws IOException if the address cannot be used
   */
  public StatusPages(InetSocketAddress address) throws IOException {
    try {
      server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException("status: " + address + ": " + e.getMessage(), e);
    }
    server.createContext("/health", exchange -> check(exchange, isServing, "not serving"));
    server.createContext(
        "/ready", exchange -> check(exchange, isServing && isLoaded.getAsBoolean(), "not ready"));
    server.createContext("/metrics", this::metrics);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  /** Reports that the gateway accepts connections. It is ready once its routes have loaded too. */
  public void serving(BooleanSupplier loaded) {
    isLoaded = loaded;
    isServing = true;
  }

  /** Fails both checks from now on. */
  public void stopping() {
    isServing = false;
  }

  /** Registers the JVM's meters at the first scrape, so that they do not delay the start. */
  private void metrics(HttpExchange exchange) throws IOException {
    if (hasJvmMeters.compareAndSet(false, true)) {
      new JvmMemoryMetrics().bindTo(meters);
      new JvmThreadMetrics().bindTo(meters);
      new ProcessorMetrics().bindTo(meters);
    }
    respond(exchange, 200, "text/plain; version=0.0.4; charset=utf-8", meters.scrape());
  }

  private static void check(HttpExchange exchange, boolean isOk, String otherwise)
      throws IOException {
    respond(exchange, isOk ? 200 : 503, "text/plain", (isOk ? "ok" : otherwise) + "\n");
  }

  /** Returns the registry that {@code /metrics} exposes. */
  public PrometheusMeterRegistry meters() {
    return meters;
  }

  /** Returns the bound address. */
  public InetSocketAddress address() {
    return server.getAddress();
  }

  private static void respond(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    meters.close();
  }
}
