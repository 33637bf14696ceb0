package io.quorate.gateway;

import static io.quorate.testsupport.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.api.OpenTelemetry;
import io.quorate.gateway.shop.ShopProto;
import io.quorate.gateway.tool.GatewayTool;
import io.quorate.harness.ChildProcess;
import io.quorate.harness.Command;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The gateway as a process: its OTLP export, its log and its warnings. */
@Timeout(300)
@Tag("integration")
class StandaloneTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-01";

  /** The collector's requests by path: the {@code x-team} header, then the body in ISO 8859-1. */
  private final Map<String, String> exported = new ConcurrentHashMap<>();

  @TempDir Path files;

  private HttpServer collector() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exported.merge(
              exchange.getRequestURI().getPath(),
              exchange.getRequestHeaders().getFirst("x-team")
                  + new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1),
              String::concat);
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    return server;
  }

  private Path write(Shop shop, String descriptors) throws IOException {
    return Files.writeString(
        files.resolve("gateway.yaml"),
        """
        listen: 127.0.0.1:0
        gzip: true
        request_id: X-Request-Id
        services: [{name: shop.Shop, to: "dns:///127.0.0.1:%d"%s}]
        """
            .formatted(shop.servicePort(), descriptors));
  }

  private static Command tool() {
    return Command.java(
            GatewayTool.class, Command.SHORT_LIVED, "-Dorg.slf4j.simpleLogger.defaultLogLevel=info")
        .withoutVariables("OTEL_");
  }

  /** Repeats the request until the gateway has read the service's descriptor. */
  private static HttpResponse<byte[]> get(String port, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .headers("traceparent", PARENT, "accept-encoding", "gzip", "x-request-id", "r-7")
            .version(HttpClient.Version.HTTP_1_1)
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return await()
          .until(
              () -> client.send(request, HttpResponse.BodyHandlers.ofByteArray()),
              response -> response.statusCode() != 503);
    }
  }

  @Test
  void spans_and_metrics_reach_the_collector_at_the_latest_at_shutdown() throws Exception {
    HttpServer collector = collector();
    Path log = files.resolve("log");
    Map<String, String> variables =
        Map.of(
            "OTEL_EXPORTER_OTLP_ENDPOINT", "http://127.0.0.1:" + collector.getAddress().getPort(),
            "OTEL_EXPORTER_OTLP_HEADERS", "x-team=tea",
            "OTEL_EXPORTER_OTLP_TIMEOUT", "300000",
            "OTEL_BSP_SCHEDULE_DELAY", "3600000",
            "OTEL_METRIC_EXPORT_INTERVAL", "3600000");
    try (Shop shop = new Shop();
        ChildProcess process =
            tool().with("--config", write(shop, "")).environment(variables).logTo(log).start()) {
      String port = process.awaitReady("gateway: listening on").replaceAll(".*:", "");
      HttpResponse<byte[]> response = get(port, "/v1/items:watch?count=2&bytes=2000");
      assertThat(new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes())
          .asString(UTF_8)
          .contains("x".repeat(2_000));
      assertThat(response.headers().firstValue("seen-x-request-id")).hasValue("r-7");
      String upstream = response.headers().firstValue("seen-traceparent").orElseThrow();
      assertThat(upstream).contains(TRACE).isNotEqualTo(PARENT);

      process.terminate();
      process.awaitExit();
      assertThat(exported).containsOnlyKeys("/v1/traces", "/v1/metrics");
      assertThat(exported.get("/v1/traces"))
          .startsWith("tea")
          .contains("quorate-gateway", "GET shop.Shop/WatchItems")
          .contains(new String(HexFormat.of().parseHex(upstream, 36, 52), ISO_8859_1));
      assertThat(exported.get("/v1/metrics"))
          .contains("quorate.gateway.request.duration", "shop.Shop/WatchItems");
      assertThat(Files.readString(log))
          .contains("WARN gateway.config.warning", " request_id=r-7\n");
    } finally {
      collector.stop(0);
    }
  }

  @Test
  void check_prints_warnings_after_its_first_line_and_succeeds() throws Exception {
    try (Shop shop = new Shop()) {
      Path file = write(shop, ", descriptors: none");
      assertThat(tool().with("check", file).runSuccessfully())
          .containsPattern("gateway.yaml: the configuration is valid\\Rwarning: .*timeout");
    }
  }

  @Test
  void without_an_sdk_the_trace_context_passes_through_unchanged() throws Exception {
    try (Shop shop = new Shop();
        Gateway gateway =
            Gateway.builder()
                .telemetry(OpenTelemetry.noop())
                .service(
                    ShopProto.getDescriptor().findServiceByName("Shop"), shop.channelToService())
                .start()) {
      for (Gateway each : new Gateway[] {shop.gateway, gateway}) {
        var response = shop.send(Shop.request(each, "/v1/items/tea").header("traceparent", PARENT));
        assertThat(response.headers().firstValue("seen-traceparent")).hasValue(PARENT);
      }
    }
  }
}
