package io.quorate.etcd.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.exporter.prometheus.PrometheusMetricReader;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.quorate.raft.telemetry.RaftTelemetry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Raft's metrics, named as OpenTelemetry's exporter for Prometheus names them in any application.
 */
final class RaftMetricsPage {
  private final PrometheusMetricReader reader = PrometheusMetricReader.create();
  private final OpenTelemetry sdk =
      OpenTelemetrySdk.builder()
          .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(reader).build())
          .build();

  RaftTelemetry telemetry() {
    return RaftTelemetry.of(sdk);
  }

  String text() throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(text, reader.collect());
    return text.toString(UTF_8);
  }
}
