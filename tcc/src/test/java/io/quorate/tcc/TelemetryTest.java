package io.quorate.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.quorate.core.telemetry.TxTelemetry;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.testkit.sim.SimTransactionLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the spans of a transaction with the OpenTelemetry SDK. */
@Timeout(300)
class TelemetryTest {
  @Test
  void a_transaction_is_a_span_and_each_call_one_of_its_children() throws Exception {
    InMemorySpanExporter spans = InMemorySpanExporter.create();
    FakeResource flights = FakeResource.named("flights", 200);
    FakeResource hotels = FakeResource.named("hotels", 90);
    try (OpenTelemetrySdk sdk =
            OpenTelemetrySdk.builder()
                .setTracerProvider(
                    SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(spans))
                        .build())
                .build();
        var log = SimTransactionLog.on(InstantSource.system())) {
      RuntimeConfig traced = RuntimeConfig.defaults().withObserver(TxTelemetry.of(sdk));
      try (var tcc =
          TccCoordinator.open(
              log,
              TccConfig.defaults().withRuntime(traced),
              flights.participant(),
              hotels.participant())) {
        tcc.run(
            new TxId("trip/1"), Duration.ofMinutes(5), flights.with("LIS"), hotels.with("Avenida"));
      }
      List<SpanData> all = spans.getFinishedSpanItems();
      assertThat(all)
          .extracting(SpanData::getName)
          .containsExactlyInAnyOrder(
              "try flights", "try hotels", "confirm flights", "confirm hotels", "tcc transaction");
      assertThat(all).extracting(SpanData::getTraceId).containsOnly(all.getFirst().getTraceId());
    }
  }
}
