package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parsing, formatting and validation of policy settings. */
class PolicyConfigTest {

  @Test
  void parsed_text_equals_the_same_settings_from_the_builder() {
    PolicyConfig written =
        PolicyConfig.parse(
            """
            timeout = 800ms, attemptTimeout = 0.3 s   # for users
            attempts=2; retryBudget = 10%
            retryOn = UNAVAILABLE  java.io.IOException
            limitMax = 1_000
            """);

    assertThat(written)
        .isEqualTo(
            PolicyConfig.builder()
                .timeout(Duration.ofMillis(800))
                .attemptTimeout(Duration.ofMillis(300))
                .attempts(2)
                .retryBudget(0.1)
                .build());
  }

  @Test
  void a_policy_that_a_release_stored_in_etcd_is_read_and_written_with_the_documented_names() {
    PolicyConfig stored = PolicyConfig.parse("pauseFirst=1s, pauseMax=3s, retryShare=0.5");

    assertThat(stored).isEqualTo(PolicyConfig.parse("backoff=1s, backoffMax=3s, retryBudget=0.5"));
    assertThat(stored.toString())
        .contains("backoff=1s, backoffMax=3s", "retryBudget=0.5")
        .doesNotContain("pause", "retryShare");
  }

  @Test
  void settings_survive_a_round_trip_through_text() {
    PolicyConfig config =
        PolicyConfig.builder()
            .timeout(Duration.ofNanos(1_500_000))
            .slowRate(0.125)
            .openMax(Duration.ofMinutes(3))
            .build();

    assertThat(PolicyConfig.parse(config.toString())).isEqualTo(config);
    assertThat(PolicyConfig.parse("")).isEqualTo(PolicyConfig.defaults());
  }

  @Test
  void attempt_timeout_and_slow_threshold_default_to_the_call_timeout() {
    PolicyConfig config = PolicyConfig.parse("timeout=2s");

    assertThat(config.attemptTimeout()).isEqualTo(Duration.ofSeconds(2));
    assertThat(config.slowAfter()).isEqualTo(Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "timeout = fast | timeout: 'fast' (expected: a duration such as 200ms, 1.5s, 2min or 1h)",
        "timeout = 0ms | timeout: 0s (expected: 1ms..86400s)",
        "timeout = 1s, attemptTimeout = 2s | attemptTimeout: 2s (expected: 1ms..1s)",
        "attempts = many | attempts: 'many' (expected: a whole number)",
        "attempts = 11 | attempts: 11 (expected: 1..10)",
        "retryBudget = 120% | retryBudget: 1.2 (expected: 0..1)",
        "retryBudget = x | retryBudget: 'x' (expected: a number or a percentage such as 20%)",
        "timeout 3s | 'timeout 3s' (expected: NAME = VALUE)",
        "probes = 1, probes = 2 | probes: given twice (expected: each setting once)",
        "backoff=1s, pauseFirst=2s | pauseFirst: '2s' is set together with backoff, which replaces"
            + " it (expected: only backoff)",
      })
  void an_invalid_setting_is_rejected_with_the_violated_rule(String text, String message) {
    assertThatThrownBy(() -> PolicyConfig.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(message);
  }

  @Test
  void an_unknown_setting_is_rejected_with_the_valid_names() {
    assertThatThrownBy(() -> PolicyConfig.parse("timout = 3s"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("timout: no such setting (expected: one of [timeout, ");
  }
}
