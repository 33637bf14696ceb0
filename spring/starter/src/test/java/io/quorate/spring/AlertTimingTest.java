package io.quorate.spring;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.core.tx.BranchRef;
import io.quorate.core.tx.Refusal;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.Verdict;
import io.quorate.core.tx.machine.TxEvent;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import io.quorate.saga.Steps;
import io.quorate.saga.TestSagas;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How soon the rules on failing calls fire. Sagas with default retries run in virtual time, and
 * promtool evaluates the rules on the starter's meters. {@link TestSagas} has no observer, so the
 * steps report their own calls.
 */
@Tag("integration")
final class AlertTimingTest {
  private static final Duration SCRAPE = Duration.ofSeconds(15);
  private static final Duration LIMIT = Duration.ofMinutes(4);
  private static final Verdict DOWN = new Verdict.Unknown("java.io.IOException: unavailable");
  private static final Verdict OK = new Verdict.Ok(new byte[0]);
  private static final Steps<Integer> STEPS = Step.on(Integer.class);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final TxMeters meters = new TxMeters(new MicrometerTelemetry(registry));
  private final SagaDefinition<Integer> saga =
      SagaDefinition.named("order", 1, Integer.class)
          .then(STEPS.compensatable("hold", participant(), (call, order) -> {}))
          .then(STEPS.pivot("charge", participant()))
          .then(STEPS.retriable("payout", participant()))
          .build();
  private final TestSagas sagas = TestSagas.open(saga);
  private final Map<String, StringBuilder> series = new TreeMap<>();
  private BiFunction<String, Integer, Verdict> responses = (step, order) -> OK;
  private Duration elapsed = Duration.ZERO;
  private int orders;

  @TempDir Path directory;

  @AfterEach
  void close() {
    sagas.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hold", "charge", "payout"})
  void a_total_outage_is_reported_within_four_minutes(String failing) throws IOException {
    run(Duration.ofMinutes(5), SCRAPE);
    Duration began = elapsed;
    responses = (step, order) -> step.equals(failing) ? DOWN : OK;
    run(Duration.ofMinutes(5), SCRAPE);

    assertFired(SCRAPE, began.plus(LIMIT), "TransactionBranchStuck", "TransactionCallsFailing");
  }

  /** The backoff has jitter, which depends on the order. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void one_failing_payout_among_healthy_ones_is_reported_within_four_minutes(int failing)
      throws IOException {
    responses = (step, order) -> step.equals("payout") && order == failing ? DOWN : OK;
    run(Duration.ofMinutes(6), SCRAPE);

    assertFired(SCRAPE, SCRAPE.multipliedBy(failing).plus(LIMIT), "TransactionBranchStuck");
  }

  @Test
  void nothing_fires_for_an_outage_of_twenty_seconds() throws IOException {
    responses = (step, order) -> sagas.now().getEpochSecond() % 3600 < 20 ? DOWN : OK;
    run(Duration.ofMinutes(10), SCRAPE);

    assertFired(SCRAPE, elapsed);
  }

  @Test
  void nothing_fires_on_a_healthy_day_with_declines() throws IOException {
    // Ten declines in a row leave the rules' windows without a successful charge.
    responses =
        (step, order) -> step.equals("charge") && order % 40 < 10 ? new Verdict.No("declined") : OK;
    run(Duration.ofDays(1), Duration.ofMinutes(1));

    assertFired(Duration.ofMinutes(1), elapsed);
  }

  private Step.Work<Integer> participant() {
    return (call, order) -> {
      BranchRef ref = call.branch();
      Verdict verdict = responses.apply(ref.branch(), order);
      meters.on(new TxEvent.Called(ref.tx(), ref));
      meters.on(new TxEvent.Answered(ref.tx(), ref, verdict));
      if (verdict instanceof Verdict.No(String reason)) {
        throw new Refusal(reason);
      }
      if (verdict instanceof Verdict.Unknown(String cause)) {
        meters.on(new TxEvent.RetryScheduled(ref.tx(), ref, Duration.ZERO, cause));
        throw new IOException("unavailable");
      }
    };
  }

  /** Scrapes the meters and then starts an order, once in each interval. */
  private void run(Duration duration, Duration interval) {
    for (long left = duration.dividedBy(interval); left > 0; left--) {
      String before = "_ ".repeat(orders);
      AlertRules.scrape(registry, 0)
          .forEach((name, value) -> {
            if (!name.contains("_bucket")) {
              series.computeIfAbsent(name, key -> new StringBuilder(before)).append(value + " ");
            }
          });
      TxId id = new TxId("order/" + orders);
      meters.on(new TxEvent.Began(id, saga.id()));
      sagas.run(saga, id, orders++);
      sagas.advance(interval);
      elapsed = elapsed.plus(interval);
    }
  }

  private void assertFired(Duration interval, Duration by, String... alerts) throws IOException {
    Map<String, String> values = new TreeMap<>();
    series.forEach((name, samples) -> values.put(name, samples.toString().strip()));
    AlertRules.assertFired(directory, values, interval, by, alerts);
  }
}
