package io.quorate.raftsim.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftsim.soak.Fault.Kind;
import io.quorate.testkit.linearizability.History;
import io.quorate.testkit.linearizability.Linearizability;
import io.quorate.testkit.linearizability.Register;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SummaryTest {
  private static String json(String... findings) {
    SoakReport report =
        new SoakReport(
            7,
            2,
            1,
            3,
            Map.of(Kind.RING, 2, Kind.JOIN, 1),
            "proxies",
            1,
            4,
            Duration.ofMillis(1_500),
            Linearizability.of(new Register()).check(History.of()),
            true,
            List.of(findings),
            Path.of("history.jsonl"));
    return Summary.json(SoakConfig.of(5, Path.of("unused")), report);
  }

  @Test
  void the_summary_contains_the_configuration_and_the_results() {
    assertThat(json())
        .contains(
            "\"seed\": 5,",
            "\"seconds\": 60,",
            "\"network\": \"proxies\",",
            "\"faults\": {\"JOIN\": 1, \"RING\": 2},",
            "\"operations\": {\"done\": 7, \"refused\": 2, \"unknown\": 1},",
            "\"elections\": 4,",
            "\"longestGapMillis\": 1500,",
            "\"findings\": [],",
            "\"verdict\": \"sound\"");
  }

  @Test
  void findings_are_escaped_and_fail_the_verdict() {
    assertThat(json("says \"no\"\\\n", "é"))
        .contains(
            "\"findings\": [\"says \\\"no\\\"\\\\\\u000a\", \"\\u00e9\"],",
            "\"verdict\": \"not sound\"");
  }
}
