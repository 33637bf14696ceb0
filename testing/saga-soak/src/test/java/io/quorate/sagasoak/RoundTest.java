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
    "1, 2, 300, 0, newer share 150; newer join 150",
    "1, 2, 300, 1, newer share 150; older join 150",
    "1, 2, 299, 0, newer share 299",
    "1, 2, 299, 2, older join 299",
    "0, 2, 300, 1, older join 300",
    "0, 0, 300, 0, this release share 300"
  })
  void both_modes_run_if_the_duration_and_the_releases_allow_it(
      int sharing, int joining, long seconds, long seed, String expected) {
    List<Release> all = List.of(new Release("newer", ""), new Release("older", ""));
    List<Round> rounds =
        Round.plan(
            all.subList(0, sharing), all.subList(0, joining), Duration.ofSeconds(seconds), seed);
    assertThat(
            rounds.stream()
                .map(
                    round ->
                        round.initial() + " " + round.mode() + " " + round.length().toSeconds())
                .collect(Collectors.joining("; ")))
        .isEqualTo(expected);
  }
}
