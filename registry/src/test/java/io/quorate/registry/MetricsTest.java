package io.quorate.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class MetricsTest {
  private final InMemoryMetricReader reader = InMemoryMetricReader.create();
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetrySdk telemetry =
      OpenTelemetrySdk.builder()
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(reader).build())
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .build();
  private final VirtualWorld world = new VirtualWorld();
  private final Faults faults = new Faults();
  private final Registry registry =
      world.registry(faults, world.config().telemetry(telemetry).selfPreservation(Duration.ZERO));

  @AfterEach
  void close() {
    registry.close();
    world.close();
    telemetry.close();
  }

  /** Returns all metric values, keyed by unprefixed name and state attribute. */
  private Map<String, Double> values() {
    Map<String, Double> values = new TreeMap<>();
    for (MetricData metric : reader.collectAllMetrics()) {
      String name = metric.getName().replace("quorate.registry.", "");
      AttributeKey<String> state = AttributeKey.stringKey("quorate.registry.state");
      metric
          .getLongGaugeData()
          .getPoints()
          .forEach(point ->
              values.put(name + " " + point.getAttributes().get(state), (double) point.getValue()));
      metric.getDoubleGaugeData().getPoints().forEach(point -> values.put(name, point.getValue()));
      metric
          .getLongSumData()
          .getPoints()
          .forEach(point -> values.merge(name, (double) point.getValue(), Double::sum));
      metric
          .getHistogramData()
          .getPoints()
          .forEach(point -> values.put(name, (double) point.getCount()));
    }
    return values;
  }

  @Test
  void metrics_report_registrations_instances_and_staleness() {
    registry.register(Instance.of("orders", "10.0.0.1"));
    registry.register(Instance.of("orders", "10.0.0.2").status(Instance.Status.DRAINING));
    registry.view("orders");
    assertThat(values())
        .containsEntry("registrations published", 2.0)
        .containsEntry("registrations missing", 0.0)
        .containsEntry("instances serving", 1.0)
        .containsEntry("instances other", 1.0)
        .containsEntry("staleness", 0.0)
        .doesNotContainKey("registration.losses");

    faults.kill();
    world.advance(Duration.ofSeconds(20));
    assertThat(values().get("staleness")).isBetween(19.0, 21.0);
    faults.heal();
    world.advance(Duration.ofSeconds(20));
    assertThat(values())
        .containsEntry("staleness", 0.0)
        .containsEntry("registration.losses", 2.0)
        .containsEntry("registrations published", 2.0);
  }

  @Test
  @Tag("integration")
  void metrics_report_lock_waits_and_losses() {
    HeldLock held = registry.lock("jobs").join();
    assertThat(held.isHeld()).isTrue();
    faults.suspend();
    world.advance(world.ttl().plusSeconds(1));
    assertThat(values()).containsEntry("lock.wait", 1.0).containsEntry("lock.losses", 1.0);
  }

  @Test
  void operations_are_traced_only_as_children_of_an_active_span() {
    registry.lock("unseen").join().close();
    assertThat(spans.getFinishedSpanItems()).isEmpty();
    Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
    try (Scope current = request.makeCurrent()) {
      assertThat(current).isNotNull();
      registry.lock("jobs").join().close();
      registry.configuration("limits").change(now -> Map.of("low", "1")).join();
    }
    assertThat(spans.getFinishedSpanItems().stream().map(SpanData::getName))
        .containsExactly("registry lock", "registry configure");
    assertThat(spans.getFinishedSpanItems())
        .allSatisfy(each ->
            assertThat(each.getParentSpanId()).isEqualTo(request.getSpanContext().getSpanId()));
  }
}
