package io.quorate.benchmarks.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProcessCpuTest {
  private static final long MILLI = 1_000_000;
  private static final ProcessCpu BEFORE =
      new ProcessCpu(100 * MILLI, Map.of("1", 60 * MILLI, "2", 44 * MILLI));

  @Test
  void less_than_a_tick_is_measured_by_the_threads() {
    ProcessCpu after =
        new ProcessCpu(100 * MILLI, Map.of("1", 62 * MILLI, "2", 44 * MILLI, "3", MILLI));
    assertThat(after.since(BEFORE)).isEqualTo(Duration.ofMillis(3));
  }

  @Test
  void a_thread_that_has_worked_and_exited_counts() {
    assertThat(new ProcessCpu(400 * MILLI, Map.of("1", 62 * MILLI)).since(BEFORE))
        .isEqualTo(Duration.ofMillis(300));
  }

  @Test
  void without_times_of_threads_the_total_counts() {
    assertThat(new ProcessCpu(110 * MILLI, Map.of()).since(new ProcessCpu(100 * MILLI, Map.of())))
        .isEqualTo(Duration.ofMillis(10));
  }
}
