package io.quorate.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.DoubleGaugeBuilder;
import io.opentelemetry.api.metrics.DoubleHistogramBuilder;
import io.opentelemetry.api.metrics.LongCounterBuilder;
import io.opentelemetry.api.metrics.LongUpDownCounterBuilder;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.MeterBuilder;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.api.metrics.ObservableMeasurement;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.quorate.core.internal.concurrent.BackgroundLoop;
import io.quorate.core.internal.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the libraries' OpenTelemetry metrics to Micrometer, under the same names. It supports
 * the instruments that they use: counters, up-down counters, histograms of seconds, and gauges in
 * batch callbacks.
 */
final class MicrometerTelemetry
    implements OpenTelemetry, MeterProvider, MeterBuilder, Meter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MicrometerTelemetry.class);
  private static final Duration GAUGE_INTERVAL = Duration.ofSeconds(5);

  private final MeterRegistry registry;
  private final List<BackgroundLoop> callbacks = new CopyOnWriteArrayList<>();

  MicrometerTelemetry(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public TracerProvider getTracerProvider() {
    return TracerProvider.noop();
  }

  @Override
  public ContextPropagators getPropagators() {
    return ContextPropagators.noop();
  }

  @Override
  public MeterProvider getMeterProvider() {
    return this;
  }

  @Override
  public MeterBuilder meterBuilder(String scope) {
    return this;
  }

  @Override
  public MeterBuilder setSchemaUrl(String url) {
    return this;
  }

  @Override
  public MeterBuilder setInstrumentationVersion(String version) {
    return this;
  }

  @Override
  public Meter build() {
    return this;
  }

  @Override
  public LongCounterBuilder counterBuilder(String name) {
    return new MicrometerInstruments.Counters(registry, name);
  }

  @Override
  public DoubleHistogramBuilder histogramBuilder(String name) {
    return new MicrometerInstruments.Histograms(registry, name);
  }

  @Override
  public DoubleGaugeBuilder gaugeBuilder(String name) {
    return new MicrometerInstruments.Gauges(registry, name);
  }

  @Override
  public LongUpDownCounterBuilder upDownCounterBuilder(String name) {
    return new MicrometerInstruments.UpDownCounters(registry, name);
  }

  /** Runs in the background, so that a scrape never waits for a database. */
  @Override
  public BatchCallback batchCallback(
      Runnable callback, ObservableMeasurement first, ObservableMeasurement... others) {
    BackgroundLoop updates =
        new BackgroundLoop(
            "quorate-gauges",
            GAUGE_INTERVAL,
            () -> {
              callback.run();
              return GAUGE_INTERVAL;
            },
            (failure, isFirst) -> {
              if (isFirst) {
                LOG.warn("background task failed task=quorate-gauges cause={}", failure.toString());
              }
            });
    Scheduler.system().start(updates, Duration.ZERO);
    callbacks.add(updates);
    return new BatchCallback() {
      @Override
      public void close() {
        updates.close();
      }
    };
  }

  @Override
  public void close() {
    callbacks.forEach(BackgroundLoop::close);
  }
}
