package io.quorate.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The retry budget's ratio, cap and minimum rate. */
class RetryBudgetTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  @Test
  void retries_add_20_percent_load_when_all_calls_fail() {
    RetryBudget budget = new RetryBudget(0.2, 1, 0);
    int retries = 0;
    for (int call = 0; call < 10_000; call++) {
      budget.called();
      for (int attempt = 1; attempt < 3; attempt++) {
        retries += budget.tryRetry(call * SECOND / 100) ? 1 : 0;
      }
    }
    assertThat(retries).isBetween(2_000, 2_010); // A fifth, plus the initial reserve.
  }

  @Test
  void the_budget_fills_again_when_calls_succeed() {
    RetryBudget budget = new RetryBudget(0.2, 0, 0);
    assertThat(budget.tryRetry(0)).isFalse();

    for (int call = 0; call < 1_000; call++) {
      budget.called();
    }
    assertThat(budget.saved()).isEqualTo(RetryBudget.SAVED_MAX);
    for (int retry = 0; retry < RetryBudget.SAVED_MAX; retry++) {
      assertThat(budget.tryRetry(0)).isTrue();
    }
    assertThat(budget.tryRetry(SECOND)).isFalse();
  }

  @Test
  void the_minimum_rate_accumulates_for_ten_seconds() {
    RetryBudget budget = new RetryBudget(0, 2, 0);
    long later = 3_600 * SECOND;
    for (int retry = 0; retry < 20; retry++) {
      assertThat(budget.tryRetry(later)).isTrue();
    }

    assertThat(budget.tryRetry(later + SECOND / 2 - 1)).isFalse();
    assertThat(budget.tryRetry(later + SECOND / 2)).isTrue();
  }
}
