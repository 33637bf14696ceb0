package io.quorate.gateway.tool;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import java.util.Map;
import java.util.Objects;

/**
 * The OpenTelemetry SDK, configured by the {@code OTEL_*} variables. This is the only class that
 * refers to the SDK, which is an optional dependency.
 *
 * <p>It flushes spans and metrics at shutdown for at most 10 s. With another exporter, the protocol
 * {@code grpc} or an invalid value, the gateway logs {@code gateway.telemetry.disabled} and serves
 * without exporting, because these variables are often set for a whole cluster.
 */
final class OtlpExport implements OpenTelemetry, AutoCloseable {
  private final OtelVariables signals;
  private final OpenTelemetrySdk sdk;

  OtlpExport(OtelVariables signals) {
    this.signals = signals;
    Map<String, String> fixed =
        Map.of(
            "otel.traces.exporter",
            signals.traces() ? "otlp" : "none",
            "otel.metrics.exporter",
            signals.metrics() ? "otlp" : "none",
            "otel.logs.exporter",
            "none",
            "otel.propagators",
            "none",
            "otel.exporter.otlp.traces.protocol",
            OtelVariables.PROTOCOL,
            "otel.exporter.otlp.metrics.protocol",
            OtelVariables.PROTOCOL);
    this.sdk =
        AutoConfiguredOpenTelemetrySdk.builder()
            .addPropertiesCustomizer(variables -> fixed)
            .addResourceCustomizer((resource, variables) -> named(resource))
            .disableShutdownHook() // It would lose the requests that end during the drain.
            .build()
            .getOpenTelemetrySdk();
  }

  private static Resource named(Resource resource) {
    AttributeKey<String> name = AttributeKey.stringKey("service.name");
    return Objects.equals(resource.getAttribute(name), Resource.getDefault().getAttribute(name))
        ? resource.toBuilder().put(name, "quorate-gateway").build()
        : resource;
  }

  /**
   * Disables tracing without an exporter; upstream spans would otherwise refer to a missing parent.
   */
  @Override
  public TracerProvider getTracerProvider() {
    return signals.traces() ? sdk.getTracerProvider() : TracerProvider.noop();
  }

  @Override
  public MeterProvider getMeterProvider() {
    return sdk.getMeterProvider();
  }

  @Override
  public ContextPropagators getPropagators() {
    return sdk.getPropagators();
  }

  /** Exports what is still buffered, waiting at most 10 s. */
  @Override
  public void close() {
    sdk.close();
  }
}
