package io.quorate.etcd.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.exporter.prometheus.PrometheusMetricReader;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.quorate.etcd.internal.HttpReply;
import io.quorate.etcd.internal.server.EtcdServer;
import io.quorate.raft.telemetry.RaftTelemetry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Serves the member's status pages on {@code --listen-metrics-urls}. Here {@code /metrics} also has
 * Raft's metrics, named as OpenTelemetry's Prometheus exporter names them in any application.
 */
final class MetricsListener implements AutoCloseable {
  private final PrometheusMetricReader reader = PrometheusMetricReader.create();
  private final OpenTelemetry sdk =
      OpenTelemetrySdk.builder()
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(reader).build())
          .build();
  private final List<InetSocketAddress> addresses;
  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  MetricsListener(List<InetSocketAddress> addresses) {
    this.addresses = addresses;
  }

  RaftTelemetry telemetry() {
    return RaftTelemetry.of(sdk);
  }

  void start(EtcdServer member) throws IOException {
    for (InetSocketAddress each : addresses) {
      HttpServer server = bind(each);
      server.setExecutor(threads);
      server.createContext("/", exchange -> respond(member, exchange));
      servers.add(server);
      server.start();
    }
  }

  private static HttpServer bind(InetSocketAddress address) throws IOException {
    try {
      return HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException(
          "--%s: %s: %s".formatted(Flags.LISTEN_METRICS_URLS, address, e.getMessage()), e);
    }
  }

  private void respond(EtcdServer member, HttpExchange exchange) throws IOException {
    HttpReply page = member.page(exchange.getRequestMethod(), exchange.getRequestURI().toString());
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(page.body().getBytes(UTF_8));
    if (page.status() == 200 && exchange.getRequestURI().getPath().equals("/metrics")) {
      PrometheusTextFormatWriter.create().write(body, reader.collect());
    }
    exchange.getResponseHeaders().set("Content-Type", page.type());
    exchange.sendResponseHeaders(page.status(), body.size());
    try (OutputStream out = exchange.getResponseBody()) {
      body.writeTo(out);
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    threads.shutdownNow();
  }
}
