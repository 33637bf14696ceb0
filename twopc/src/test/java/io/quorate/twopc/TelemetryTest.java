package io.quorate.twopc;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the spans of a transaction with the OpenTelemetry SDK. */
@Timeout(300)
class TelemetryTest {
  @Test
  void a_transaction_has_one_span_and_one_more_for_each_call(@TempDir Path directory)
      throws Exception {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    try (OpenTelemetrySdk sdk =
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .build()) {
      TwoPhaseConfig traced =
          Banks.CONFIG.withRuntime(Banks.CONFIG.runtime().withObserver(TxTelemetry.of(sdk)));
      try (Banks banks = new Banks(directory, traced)) {
        assertThat(banks.transfer(10)).isInstanceOf(Outcome.Done.class);
      }
      List<SpanData> all = spans.getFinishedSpanItems();
      assertThat(all)
          .extracting(SpanData::getName)
          .containsExactlyInAnyOrder(
              "try a", "try b", "confirm a", "confirm b", "twopc transaction");
      assertThat(all).extracting(SpanData::getTraceId).containsOnly(all.getFirst().getTraceId());
    }
  }
}
