package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.saga.TestSagas;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The refresh rate of the gauge of unfinished sagas, and the alert rules for transactions. */
final class InventoryGaugeTest {
  @ParameterizedTest
  @CsvSource({"PT0.01S, PT30S", "PT10S, PT490S"})
  void counting_takes_at_most_two_percent_of_the_time(Duration counting, Duration delay) {
    var saga = new OperationsTest.NextRelease().order();
    AtomicLong nanos = new AtomicLong();
    try (TestSagas sagas = TestSagas.open(saga)) {
      var gauge =
          new InventoryGauge(
              sagas.coordinator(),
              List.of(),
              new SimpleMeterRegistry(),
              () -> nanos.addAndGet(counting.toNanos()));

      assertThat(gauge.refresh()).isEqualTo(delay);
    }
  }

  @Test
  @Tag("integration")
  void the_alert_fires_only_for_a_version_that_no_instance_can_run(@TempDir Path directory)
      throws Exception {
    String test =
        """
        rule_files: ['%s/docs/operations/services-alerts.yaml']
        tests:
          - interval: 1m
            input_series: [%s, %s, %s]
            promql_expr_test:
              - expr: count by (quorate_tx_protocol_version) (ALERTS{alertstate="firing"})
                eval_time: 20m
                exp_samples: [{labels: '{quorate_tx_protocol_version="1"}', value: 1}]
        """
            .formatted(
                System.getProperty("quorate.root"),
                series("a", 1, false),
                series("a", 2, false),
                series("b", 2, true));

    AlertRules.check(directory, test);
  }

  @Test
  @Tag("integration")
  void the_alert_for_a_stuck_branch_fires_only_while_it_keeps_failing(@TempDir Path directory)
      throws Exception {
    AlertRules.check(
        directory,
        """
        rule_files: ['%s/docs/operations/services-alerts.yaml']
        tests:
          - interval: 1m
            input_series:
              - {values: 1+2x30, series: 'quorate_tx_stuck_retries_total{quorate_tx_branch="stock"}'}
              - {values: 1 3 3+0x30, series: 'quorate_tx_stuck_retries_total{quorate_tx_branch="card"}'}
            promql_expr_test:
              - expr: count by (quorate_tx_branch) (ALERTS{alertstate="firing"})
                eval_time: 15m
                exp_samples: [{labels: '{quorate_tx_branch="stock"}', value: 1}]
        """
            .formatted(System.getProperty("quorate.root")));
  }

  private static String series(String instance, int version, boolean isRunnable) {
    return """
    {values: 3+0x30, series: 'quorate_tx_unfinished{job="shop", instance="%s", \
    quorate_tx_protocol_name="order", quorate_tx_protocol_version="%d", quorate_tx_runnable="%b"}'}\
    """
        .formatted(instance, version, isRunnable);
  }
}
