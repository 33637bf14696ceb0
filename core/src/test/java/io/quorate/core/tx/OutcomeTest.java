package io.quorate.core.tx;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the conversion of a nested transaction's outcome into a participant's verdict. */
class OutcomeTest {
  private static final TxId TX = new TxId("inner/1");

  private static Verdict verdict(Outcome<String> outcome) {
    return outcome.toVerdict(value -> value.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void each_outcome_converts_to_the_matching_verdict() {
    assertThat(((Verdict.Ok) verdict(new Outcome.Done<>(TX, "ab"))).result()).hasSize(2);
    assertThat(verdict(new Outcome.Undone<>(TX, "too dear"))).isEqualTo(new Verdict.No("too dear"));
    assertThat(verdict(new Outcome.Pending<>(TX, Outcome.Direction.FORWARD, List.of())))
        .isEqualTo(new Verdict.Ongoing(Duration.ofSeconds(1)));
    assertThat(verdict(new Outcome.Parked<>(TX, "a", "no route", 3)))
        .isEqualTo(new Verdict.Unknown("transaction inner/1 waits for an operator: a: no route"));
    assertThat(verdict(new Outcome.Hazard<>(TX, List.of("a: DONE", "b: CONFLICT"))))
        .isEqualTo(new Verdict.Conflict("a: DONE; b: CONFLICT"));
  }
}
