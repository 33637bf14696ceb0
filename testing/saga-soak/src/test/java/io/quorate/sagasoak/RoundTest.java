package io.quorate.sagasoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.harness.Release;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTest {
  @ParameterizedTest
  @CsvSource({
    "true, 300, 0, last share 150; last join 150",
    "true, 300, 1, last share 150; last join 150",
    "true, 299, 0, last share 299",
    "true, 299, 1, last join 299",
    "false, 300, 1, this release share 300"
  })
  void both_modes_run_if_the_duration_allows_it(
      boolean upgrades, long seconds, long seed, String expected) {
    Release earlier = upgrades ? new Release("last", "") : null;
    List<Round> rounds = Round.plan(earlier, Duration.ofSeconds(seconds), seed);
    assertThat(
            rounds.stream()
                .map(round ->
                    round.initial() + " " + round.mode() + " " + round.length().toSeconds())
                .collect(Collectors.joining("; ")))
        .isEqualTo(expected);
  }
}
