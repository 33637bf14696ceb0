package io.quorate.gateway.internal.edge;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.core.time.Ticker;
import io.quorate.gateway.internal.http.Exchange;
import io.quorate.gateway.internal.http.Head;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** Spans, metrics, request ids and the access log. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ObservationTest {
  private static final AsciiString ID = AsciiString.cached("x-request-id");
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00f067aa0ba902b7";

  private final BlockingQueue<SubstituteLoggingEvent> log = new LinkedBlockingQueue<>();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final InMemoryMetricReader metrics = InMemoryMetricReader.create();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final OpenTelemetrySdk sdk =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(metrics).build())
          .build();

  private LoopbackServer server;
  private volatile Http2Headers upstream = Head.empty();
  private List<String> returnedIds = List.of();

  @BeforeAll
  void start() throws IOException {
    var logger = new EventRecordingLogger(new SubstituteLogger("access", log, false), log);
    RequestMeters meters = new RequestMeters(registry, sdk);
    server =
        new LoopbackServer(
            next -> new RequestIds(ID, new AccessLog(logger, Ticker.system(), meters, ID, next)));
  }

  @AfterAll
  void stop() {
    server.close();
    sdk.close();
  }

  /** Makes a request, and returns its line, which is logged after its span and metrics. */
  private String logged(String line, Consumer<Exchange> response, String... headers)
      throws Exception {
    spans.reset();
    var received =
        server.send(
            line,
            exchange -> {
              upstream = exchange.request();
              response.accept(exchange);
            },
            headers);
    returnedIds = received.headers().allValues(ID.toString());
    received.body().close();
    return log.take().getMessage();
  }

  private static Consumer<Exchange> status(String status) {
    return exchange -> exchange.headers(Head.empty().status(status), true);
  }

  private SpanData span() {
    assertThat(spans.getFinishedSpanItems()).hasSize(1);
    return spans.getFinishedSpanItems().getFirst();
  }

  @Test
  void span_is_named_by_route_and_becomes_the_parent_upstream() throws Exception {
    Consumer<Exchange> web = exchange -> exchange.routed("web");
    logged(
        "GET /users/7?token=secret",
        web.andThen(status("200")),
        "traceparent",
        "00-" + TRACE + "-" + PARENT + "-01",
        "tracestate",
        "a=1",
        "tracestate",
        "b=2",
        "user-agent",
        "curl",
        "x-request-id",
        "r-1");
    SpanData span = span();
    assertThat(span.getName()).isEqualTo("GET web");
    assertThat(span.getKind()).isEqualTo(SpanKind.SERVER);
    assertThat(span.getParentSpanId()).isEqualTo(PARENT);
    assertThat(upstream.getAll("traceparent"))
        .containsExactly("00-" + TRACE + "-" + span.getSpanId() + "-01");
    assertThat(upstream.getAll("tracestate")).containsExactly("a=1,b=2");
    assertThat(span.getAttributes().asMap())
        .isEqualTo(
            Attributes.builder()
                .put("http.request.method", "GET")
                .put("http.route", "web")
                .put("http.response.status_code", 200)
                .put(AttributeKey.stringArrayKey("http.request.header.x-request-id"), "r-1")
                .put("quorate.gateway.route", "web")
                .put("url.path", "/users/7")
                .put("url.scheme", "http")
                .put("server.address", "127.0.0.1")
                .put("server.port", server.port())
                .put("client.address", "127.0.0.1")
                .put("user_agent.original", "curl")
                .build()
                .asMap());
  }

  @Test
  void invalid_trace_context_starts_a_new_trace() throws Exception {
    logged("BREW /pot", status("404"), "traceparent", "00-tea", "tracestate", "a=1");
    assertThat(span().getName()).isEqualTo("HTTP");
    assertThat(span().getAttributes().get(stringKey("http.request.method"))).isEqualTo("_OTHER");
    assertThat(span().getParentSpanContext().isValid()).isFalse();
    assertThat(String.valueOf(upstream.get("traceparent"))).contains(span().getTraceId());
    assertThat(upstream.contains("tracestate")).isFalse();
  }

  @Test
  void unsampled_trace_is_propagated_but_not_recorded() throws Exception {
    logged("GET /", status("200"), "traceparent", "00-" + TRACE + "-" + PARENT + "-00");
    assertThat(spans.getFinishedSpanItems()).isEmpty();
    assertThat(String.valueOf(upstream.get("traceparent"))).matches("00-" + TRACE + "-\\w{16}-00");
  }

  @ParameterizedTest
  @CsvSource({"404, NOT_FOUND, ''", "503, UNAVAILABLE, 503", "200, INTERNAL, INTERNAL"})
  void only_server_errors_fail_the_span(String status, Status.Code code, String error)
      throws Exception {
    Consumer<Exchange> ends = exchange -> exchange.endsWith(code);
    logged("GET /", ends.andThen(status(status)));
    assertThat(span().getStatus().getStatusCode())
        .isEqualTo(error.isEmpty() ? StatusCode.UNSET : StatusCode.ERROR);
    assertThat(span().getAttributes().get(stringKey("error.type")))
        .isEqualTo(error.isEmpty() ? null : error);
  }

  @Test
  void log_and_metrics_include_route_and_version_and_log_values_are_escaped() throws Exception {
    String line =
        logged(
            "GET /a?b",
            exchange -> {
              exchange.routed("shop");
              exchange.split(true);
              exchange.authenticated("token:zoë status=500\n100%");
              exchange.headers(Head.empty().status("201"), false);
              exchange.data(Unpooled.wrappedBuffer(new byte[3]), true);
            },
            "x-request-id",
            "r-2");
    assertThat(line.replaceAll("micros=\\d+", "micros=N"))
        .isEqualTo(
            "gateway.access client=127.0.0.1 method=GET path=/a call= status=201 grpc= bytes=3"
                + " micros=N end= route=shop version=canary"
                + " caller=token:zo%C3%AB%20status=500%0A100%25 request_id=r-2");
    assertThat(
            registry
                .get("quorate.gateway.request.duration")
                .tags("quorate.gateway.route", "shop", "quorate.gateway.version", "canary")
                .timer()
                .count())
        .isOne();
    assertThat(metrics.collectAllMetrics())
        .filteredOn(metric -> metric.getName().equals("quorate.gateway.request.duration"))
        .flatMap(metric -> metric.getHistogramData().getPoints())
        .filteredOn(point ->
            "canary".equals(point.getAttributes().get(stringKey("quorate.gateway.version"))))
        .map(HistogramPointData::getCount)
        .containsExactly(1L);
  }

  @Test
  void client_disconnect_ends_the_span_without_an_error() throws Exception {
    assertThat(logged("GET /", exchange -> exchange.headers(Head.empty().status("200"), false)))
        .contains(" end=gone ");
    assertThat(span().getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
    assertThat(registry.get("quorate.gateway.requests.in_flight").gauge().value()).isZero();
  }

  @Test
  void well_formed_id_is_kept_and_replaces_that_of_the_upstream() throws Exception {
    String id = "Root=1-67891233-abcdef;Self=a/b+c";
    Http2Headers response = Head.empty().status("200").set(ID, "other");
    logged("GET /", exchange -> exchange.headers(response, true), "x-request-id", id);
    assertThat(upstream.getAll(ID)).map(CharSequence::toString).containsExactly(id);
    assertThat(returnedIds).containsExactly(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "two words", "<b>", "a,b", "100%"})
  void malformed_id_is_replaced(String id) throws Exception {
    assertGenerated("x-request-id", id);
  }

  @Test
  void missing_long_or_repeated_id_is_replaced() throws Exception {
    assertGenerated();
    assertGenerated("x-request-id", "a".repeat(129));
    assertGenerated("x-request-id", "a", "x-request-id", "b");
  }

  private void assertGenerated(String... headers) throws Exception {
    String line = logged("GET /", status("200"), headers);
    UUID id = UUID.fromString(requireNonNull(upstream.get(ID)).toString());
    assertThat(List.of(id.version(), id.variant())).containsExactly(4, 2);
    assertThat(upstream.getAll(ID)).hasSize(1);
    assertThat(returnedIds).containsExactly(id.toString());
    assertThat(line).endsWith(" request_id=" + id);
  }
}
