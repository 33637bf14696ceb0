package io.quorate.etcdsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftsim.SimulationReport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class EtcdSimulationTest {
  private static final long SECOND = 1_000_000_000;

  /** Further seeds: {@code ./quorate sim etcd}. */
  @ParameterizedTest
  @ValueSource(longs = {1, 11, 21, 31, 41, 51})
  void the_guarantees_of_etcd_hold_under_random_faults(long first) {
    long operations = 0;
    for (long seed = first; seed < first + 10; seed++) {
      SimulationReport report =
          EtcdWorkload.simulation().seed(seed).faultyNanos(4 * SECOND).run().requireSound();
      operations += report.operations();
    }
    assertThat(operations).isGreaterThan(1_000);
  }
}
