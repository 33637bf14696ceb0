package io.quorate.spring;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.harness.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Has promtool evaluate the shipped alert rules. */
final class AlertRules {
  static final Path FILE =
      Path.of(System.getProperty("quorate.root"), "docs/operations/services-alerts.yaml");
  private static final Pattern SAMPLE =
      Pattern.compile("(?m)^((?:quorate|hikaricp)_\\w+)(?:\\{(.*)})? (\\S+)$");

  private AlertRules() {}

  /** Returns the samples of one instance by series, with the labels that Prometheus would add. */
  static Map<String, Double> scrape(PrometheusMeterRegistry registry, int instance) {
    Map<String, Double> samples = new TreeMap<>();
    for (var sample = SAMPLE.matcher(registry.scrape()); sample.find(); ) {
      String labels = sample.group(2) == null ? "" : "," + sample.group(2);
      samples.put(
          "%s{job=\"shop\",instance=\"%d\"%s}".formatted(sample.group(1), instance, labels),
          Double.valueOf(sample.group(3)));
    }
    return samples;
  }

  /**
   * Asserts that exactly these alerts have fired by a time.
   *
   * @param series the values of each series in promtool's notation, one for each {@code interval}
   */
  static void assertFired(
      Path directory, Map<String, String> series, Duration interval, Duration by, String... alerts)
      throws IOException {
    String test =
        """
        rule_files: ['%1$s']
        evaluation_interval: %2$ds
        tests:
          - interval: %2$ds
            input_series: [%3$s]
            promql_expr_test:
              - expr: group by (alertname) (max_over_time(ALERTS{alertstate="firing"}[%4$ds]))
                eval_time: %4$ds
                exp_samples: [%5$s]
        """
            .formatted(
                FILE,
                interval.toSeconds(),
                series.entrySet().stream()
                    .map(each ->
                        "{series: '%s', values: '%s'}".formatted(each.getKey(), each.getValue()))
                    .collect(joining(", ")),
                by.toSeconds(),
                Stream.of(alerts)
                    .map(alert -> "{labels: '{alertname=\"%s\"}', value: 1}".formatted(alert))
                    .collect(joining(", ")));
    check(directory, test);
  }

  /** Asserts that a file of promtool's unit tests passes. */
  static void check(Path directory, String test) throws IOException {
    Path file = Files.writeString(directory.resolve("test.yaml"), test);
    var result = Installed.command("promtool", "test", "rules", file).run();

    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
