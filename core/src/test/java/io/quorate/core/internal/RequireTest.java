package io.quorate.core.internal;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequireTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static void assertRejected(Runnable check, String message) {
    assertThatIllegalArgumentException().isThrownBy(check::run).withMessage(message);
  }

  @Test
  void bounds_are_inclusive() {
    Require.atLeast("n", 1, 1);
    Require.atMost("n", 1, 1, "bytes");
    Require.within("n", 1, 1, 1);
    Require.atLeast("t", SECOND, SECOND);
    Require.within("t", SECOND, SECOND, SECOND);
    Require.notNegative("t", ZERO);
    assertThat(Require.positive("t", Duration.ofNanos(1))).hasNanos(1);
  }

  @Test
  void a_rejection_names_the_field_the_value_and_the_rule() {
    assertRejected(() -> Require.atLeast("n", 0, 1), "n: 0 (expected: >= 1)");
    assertRejected(() -> Require.atMost("n", 9, 8, "bytes"), "n: 9 bytes (expected: <= 8)");
    assertRejected(() -> Require.within("n", 0, 1, 8), "n: 0 (expected: 1..8)");
    assertRejected(() -> Require.within("n", 9, 1, 8), "n: 9 (expected: 1..8)");
    Duration below = Duration.ofSeconds(-1);
    Duration above = Duration.ofSeconds(2);
    assertRejected(() -> Require.atLeast("t", ZERO, SECOND), "t: PT0S (expected: >= PT1S)");
    assertRejected(
        () -> Require.within("t", ZERO, SECOND, above), "t: PT0S (expected: PT1S..PT2S)");
    assertRejected(
        () -> Require.within("t", above, ZERO, SECOND), "t: PT2S (expected: PT0S..PT1S)");
    assertRejected(() -> Require.positive("t", ZERO), "t: PT0S (expected: > 0)");
    assertRejected(() -> Require.positive("t", below), "t: PT-1S (expected: > 0)");
    assertRejected(() -> Require.notNegative("t", below), "t: PT-1S (expected: >= 0)");
  }

  @Test
  void a_null_duration_is_reported_with_its_field() {
    for (Runnable check :
        List.<Runnable>of(
            () -> Require.atLeast("t", null, ZERO),
            () -> Require.within("t", null, ZERO, SECOND),
            () -> Require.positive("t", null),
            () -> Require.notNegative("t", null))) {
      assertThatNullPointerException().isThrownBy(check::run).withMessage("t");
    }
  }
}
