package io.quorate.spring;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleCounterBuilder;
import io.opentelemetry.api.metrics.DoubleGaugeBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.DoubleHistogramBuilder;
import io.opentelemetry.api.metrics.DoubleUpDownCounterBuilder;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.LongCounterBuilder;
import io.opentelemetry.api.metrics.LongGaugeBuilder;
import io.opentelemetry.api.metrics.LongHistogramBuilder;
import io.opentelemetry.api.metrics.LongUpDownCounter;
import io.opentelemetry.api.metrics.LongUpDownCounterBuilder;
import io.opentelemetry.api.metrics.ObservableDoubleGauge;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import io.opentelemetry.api.metrics.ObservableLongCounter;
import io.opentelemetry.api.metrics.ObservableLongGauge;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.opentelemetry.api.metrics.ObservableLongUpDownCounter;
import io.opentelemetry.context.Context;
import io.quorate.core.telemetry.TxAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The instruments of {@link MicrometerTelemetry}. Each is also its own builder. */
final class MicrometerInstruments {
  private MicrometerInstruments() {}

  static UnsupportedOperationException unsupported(String name) {
    return new UnsupportedOperationException(name + ": this kind of instrument is not supported");
  }

  private static Tags tags(Attributes attributes) {
    List<Tag> tags = new ArrayList<>();
    attributes.forEach((key, value) -> tags.add(Tag.of(key.getKey(), value.toString())));
    return Tags.of(tags);
  }

  /**
   * Converts attributes to tags, with a default error type. Prometheus requires the same tag keys
   * on all meters of one name.
   */
  private static Tags tagsWithError(Attributes attributes) {
    return Tags.of(TxAttributes.ERROR_TYPE.getKey(), "none").and(tags(attributes));
  }

  static final class Counters implements LongCounterBuilder {
    private final MeterRegistry registry;
    private final String name;
    private String description = "";

    Counters(MeterRegistry registry, String name) {
      this.registry = registry;
      this.name = name;
    }

    @Override
    public Counters setDescription(String value) {
      description = value;
      return this;
    }

    @Override
    public Counters setUnit(String unit) {
      return this;
    }

    @Override
    public LongCounter build() {
      Map<Attributes, Counter> series = new ConcurrentHashMap<>();
      return new LongCounter() {
        @Override
        public void add(long value) {
          add(value, Attributes.empty());
        }

        @Override
        public void add(long value, Attributes attributes) {
          series.computeIfAbsent(attributes, Counters.this::register).increment((double) value);
        }

        @Override
        public void add(long value, Attributes attributes, Context context) {
          add(value, attributes);
        }
      };
    }

    private Counter register(Attributes attributes) {
      return Counter.builder(name)
          .description(description)
          .tags(tagsWithError(attributes))
          .register(registry);
    }

    @Override
    public DoubleCounterBuilder ofDoubles() {
      throw unsupported(name);
    }

    @Override
    public ObservableLongCounter buildWithCallback(Consumer<ObservableLongMeasurement> callback) {
      throw unsupported(name);
    }
  }

  static final class Histograms implements DoubleHistogramBuilder, DoubleHistogram {
    private final Map<Attributes, Timer> series = new ConcurrentHashMap<>();
    private final MeterRegistry registry;
    private final String name;
    private String description = "";
    private Duration[] buckets = {};

    Histograms(MeterRegistry registry, String name) {
      this.registry = registry;
      this.name = name;
    }

    private static Duration duration(double seconds) {
      return Duration.ofNanos(Math.round(seconds * 1e9));
    }

    @Override
    public Histograms setDescription(String value) {
      description = value;
      return this;
    }

    @Override
    public Histograms setUnit(String unit) {
      return this;
    }

    @Override
    public Histograms setExplicitBucketBoundariesAdvice(List<Double> seconds) {
      buckets = seconds.stream().map(Histograms::duration).toArray(Duration[]::new);
      return this;
    }

    @Override
    public LongHistogramBuilder ofLongs() {
      throw unsupported(name);
    }

    @Override
    public DoubleHistogram build() {
      return this;
    }

    @Override
    public void record(double seconds) {
      record(seconds, Attributes.empty());
    }

    @Override
    public void record(double seconds, Attributes attributes) {
      series.computeIfAbsent(attributes, this::register).record(duration(seconds));
    }

    @Override
    public void record(double seconds, Attributes attributes, Context context) {
      record(seconds, attributes);
    }

    private Timer register(Attributes attributes) {
      return Timer.builder(name)
          .description(description)
          .serviceLevelObjectives(buckets)
          .tags(tagsWithError(attributes))
          .register(registry);
    }
  }

  /** Publishes each sum as a gauge. */
  static final class UpDownCounters implements LongUpDownCounterBuilder, LongUpDownCounter {
    private final Gauges gauges;

    UpDownCounters(MeterRegistry registry, String name) {
      gauges = new Gauges(registry, name);
    }

    @Override
    public UpDownCounters setDescription(String value) {
      gauges.setDescription(value);
      return this;
    }

    @Override
    public UpDownCounters setUnit(String unit) {
      return this;
    }

    @Override
    public DoubleUpDownCounterBuilder ofDoubles() {
      throw unsupported(gauges.name);
    }

    @Override
    public ObservableLongUpDownCounter buildWithCallback(
        Consumer<ObservableLongMeasurement> callback) {
      throw unsupported(gauges.name);
    }

    @Override
    public LongUpDownCounter build() {
      return this;
    }

    @Override
    public void add(long value) {
      add(value, Attributes.empty());
    }

    @Override
    public void add(long value, Attributes attributes) {
      if (gauges.values.putIfAbsent(attributes, 0.0) == null) {
        gauges.register(attributes);
      }
      gauges.values.merge(attributes, (double) value, Double::sum);
    }

    @Override
    public void add(long value, Attributes attributes, Context context) {
      add(value, attributes);
    }
  }

  static final class Gauges implements DoubleGaugeBuilder, ObservableDoubleMeasurement {
    private final Map<Attributes, Double> values = new ConcurrentHashMap<>();
    private final MeterRegistry registry;
    private final String name;
    private String description = "";
    private @Nullable String unit;

    Gauges(MeterRegistry registry, String name) {
      this.registry = registry;
      this.name = name;
    }

    @Override
    public Gauges setDescription(String value) {
      description = value;
      return this;
    }

    @Override
    public Gauges setUnit(String value) {
      unit = value.equals("s") ? "seconds" : null;
      return this;
    }

    @Override
    public LongGaugeBuilder ofLongs() {
      return new LongGauges(this);
    }

    @Override
    public ObservableDoubleGauge buildWithCallback(Consumer<ObservableDoubleMeasurement> callback) {
      throw unsupported(name);
    }

    @Override
    public ObservableDoubleMeasurement buildObserver() {
      return this;
    }

    @Override
    public void record(double value) {
      record(value, Attributes.empty());
    }

    @Override
    public void record(double value, Attributes attributes) {
      if (values.put(attributes, value) == null) {
        register(attributes);
      }
    }

    private void register(Attributes attributes) {
      Gauge.builder(name, () -> values.get(attributes))
          .description(description)
          .baseUnit(unit)
          .tags(tags(attributes))
          .register(registry);
    }
  }

  private record LongGauges(Gauges gauges) implements LongGaugeBuilder, ObservableLongMeasurement {
    @Override
    public LongGaugeBuilder setDescription(String value) {
      return new LongGauges(gauges.setDescription(value));
    }

    @Override
    public LongGaugeBuilder setUnit(String value) {
      return new LongGauges(gauges.setUnit(value));
    }

    @Override
    public ObservableLongGauge buildWithCallback(Consumer<ObservableLongMeasurement> callback) {
      throw unsupported(gauges.name);
    }

    @Override
    public ObservableLongMeasurement buildObserver() {
      return this;
    }

    @Override
    public void record(long value) {
      gauges.record((double) value);
    }

    @Override
    public void record(long value, Attributes attributes) {
      gauges.record((double) value, attributes);
    }
  }
}
