package io.quorate.raft.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.HistogramPointData;
import io.opentelemetry.sdk.metrics.data.LongPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An OpenTelemetry SDK that exports to memory, with query methods for assertions. */
public final class Exported implements AutoCloseable {
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final InMemoryMetricReader metrics = InMemoryMetricReader.create();

  /** The SDK to pass to the code under test. */
  public final OpenTelemetrySdk sdk =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(spans))
                  .build())
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(metrics).build())
          .build();

  /** Returns the finished spans in the order in which they ended. */
  public List<SpanData> spans() {
    return spans.getFinishedSpanItems();
  }

  /** The names of all metrics that have a value. */
  public Collection<String> names() {
    Collection<String> names = new TreeSet<>();
    metrics.collectAllMetrics().forEach(metric -> names.add(metric.getName()));
    return names;
  }

  /** Returns the current values of a gauge or counter by attributes; empty if it has none. */
  public Map<Attributes, Number> values(String name) {
    Map<Attributes, Number> values = new HashMap<>();
    for (MetricData metric : metrics.collectAllMetrics()) {
      if (metric.getName().equals(name)) {
        switch (metric.getType()) {
          case LONG_SUM -> put(metric.getLongSumData().getPoints(), values);
          case LONG_GAUGE -> put(metric.getLongGaugeData().getPoints(), values);
          case DOUBLE_GAUGE ->
              metric
                  .getDoubleGaugeData()
                  .getPoints()
                  .forEach(point -> values.put(point.getAttributes(), point.getValue()));
          default -> throw new AssertionError(name + ": " + metric.getType());
        }
      }
    }
    return values;
  }

  private static void put(Collection<LongPointData> points, Map<Attributes, Number> values) {
    points.forEach(point -> values.put(point.getAttributes(), point.getValue()));
  }

  /** Returns the current value of a gauge or counter for the given attributes. */
  public Number value(String name, Attributes of) {
    return required(values(name).get(of), name, of);
  }

  /** Returns the data point of a histogram for the given attributes. */
  public HistogramPointData histogram(String name, Attributes of) {
    return required(histogram(name).get(of), name, of);
  }

  private static <T> T required(@Nullable T value, String name, Attributes of) {
    if (value == null) {
      throw new AssertionError("no %s of %s".formatted(name, of));
    }
    return value;
  }

  /** Returns the data points of a histogram by attributes. */
  public Map<Attributes, HistogramPointData> histogram(String name) {
    Map<Attributes, HistogramPointData> values = new HashMap<>();
    for (MetricData metric : metrics.collectAllMetrics()) {
      if (metric.getName().equals(name)) {
        for (HistogramPointData point : metric.getHistogramData().getPoints()) {
          values.put(point.getAttributes(), point);
        }
      }
    }
    return values;
  }

  @Override
  public void close() {
    sdk.close();
  }
}
