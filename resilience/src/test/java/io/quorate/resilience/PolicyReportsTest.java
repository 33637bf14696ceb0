package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.retry.RetryRegistry;
import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Integration with OpenTelemetry, Micrometer and resilience4j's retry configuration. */
@Tag("repeat")
class PolicyReportsTest {
  private final AtomicInteger attempts = new AtomicInteger();
  private final Policy policy =
      Policy.of(
          "stock",
          PolicyConfig.parse(
              "timeout=1h, backoff=1ms, attempts=2, window=10, windowMin=10, openFirst=1h,"
                  + " openMax=1h"));

  private Callable<String> failing(int times, Exception failure) {
    return () -> {
      if (attempts.incrementAndGet() <= times) {
        throw failure;
      }
      return "done";
    };
  }

  /** Causes one successful retry, then failures until the breaker opens, then a rejection. */
  private void call() throws Exception {
    policy.idempotent().call(failing(1, Status.UNAVAILABLE.asException()));
    for (int i = 0; i < 8; i++) {
      assertThatThrownBy(() -> policy.call(failing(99, new IOException("reset"))));
    }
    assertThatThrownBy(() -> policy.call(() -> "done")).isInstanceOf(CallRefusedException.class);
  }

  @Test
  void opentelemetry_records_attempts_retries_and_rejections() throws Exception {
    InMemoryMetricReader reader = InMemoryMetricReader.create();
    try (OpenTelemetrySdk telemetry =
        OpenTelemetrySdk.builder()
            .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(reader).build())
            .build()) {
      policy.report(telemetry);
      call();
      Map<String, Double> metrics = metrics(reader);
      assertThat(metrics)
          .containsEntry("attempt.duration", 1.0)
          .containsEntry("attempt.duration UNAVAILABLE", 1.0)
          .containsEntry("attempt.duration java.io.IOException", 8.0)
          .containsEntry("retries", 1.0)
          .containsEntry("refusals breaker_open", 1.0)
          .containsEntry("in_flight", 0.0)
          .containsEntry("limit", 1_000.0)
          .containsEntry("breaker.open", 1.0);

      policy.report(OpenTelemetry.noop());
      assertThat(metrics(reader)).doesNotContainKey("limit");
    }
  }

  /** Returns the metric values, keyed by name and by any attribute other than the policy. */
  private static Map<String, Double> metrics(InMemoryMetricReader reader) {
    Map<String, Double> metrics = new TreeMap<>();
    for (MetricData metric : reader.collectAllMetrics()) {
      String name = metric.getName().replace("quorate.resilience.", "");
      metric
          .getData()
          .getPoints()
          .forEach(point -> {
            String more =
                point.getAttributes().asMap().entrySet().stream()
                    .filter(each -> !each.getKey().getKey().endsWith("policy"))
                    .map(each -> " " + each.getValue())
                    .findFirst()
                    .orElse("");
            double value =
                switch (point) {
                  case io.opentelemetry.sdk.metrics.data.LongPointData data -> data.getValue();
                  case io.opentelemetry.sdk.metrics.data.HistogramPointData data -> data.getCount();
                  default -> throw new AssertionError(point);
                };
            metrics.put(name + more, value);
          });
    }
    return metrics;
  }

  @Test
  void micrometer_records_attempts_retries_and_rejections() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    PolicyMeters.report(policy, registry);
    call();
    assertThat(registry.get("quorate.resilience.retries").counter().count()).isEqualTo(1);
    assertThat(registry.get("quorate.resilience.refusals").counter().count()).isEqualTo(1);
    assertThat(registry.get("quorate.resilience.breaker.open").gauge().value()).isEqualTo(1);
    assertThat(
            registry
                .get("quorate.resilience.attempt.duration")
                .tag("error.type", "java.io.IOException")
                .timer()
                .count())
        .isEqualTo(8);

    policy.report(OpenTelemetry.noop());
    assertThat(registry.find("quorate.resilience.limit").gauge()).isNull();
  }

  @Test
  void gauges_are_those_of_the_policy_that_was_reported_last() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    PolicyMeters.report(policy, registry);
    Policy later = Policy.of("stock", PolicyConfig.parse("limitMin=7, limitMax=7"));
    PolicyMeters.report(later, registry);
    assertThat(registry.get("quorate.resilience.limit").gauge().value()).isEqualTo(7);

    policy.report(OpenTelemetry.noop());
    assertThat(registry.get("quorate.resilience.limit").gauge().value()).isEqualTo(7);
    assertThat(later.status()).contains("at most 7"); // Keeps it alive: a gauge holds it weakly.
  }

  @Test
  void a_resilience4j_retry_decides_which_exceptions_are_retried() throws Exception {
    RetryRegistry retries =
        RetryRegistry.of(
            RetryConfig.custom()
                .maxAttempts(5)
                .waitDuration(Duration.ofMillis(1))
                .retryExceptions(IllegalStateException.class)
                .build());
    CircuitBreakerRegistry breakers = CircuitBreakerRegistry.ofDefaults();
    Policy shared =
        Policy.of(
                "stock",
                PolicyConfig.parse("timeout=1h, retryBudget=1, retriesPerSecond=1000000"),
                breakers,
                retries)
            .idempotent();
    assertThat(shared.call(failing(4, new IllegalStateException("busy")))).isEqualTo("done");

    attempts.set(0);
    assertThatThrownBy(() -> shared.call(failing(1, new IOException("reset")))).hasMessage("reset");
    assertThat(breakers.circuitBreaker("stock").getMetrics().getNumberOfFailedCalls()).isEqualTo(5);
  }
}
