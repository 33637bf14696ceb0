package io.quorate.etcdsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raftsim.SimulationReport;
import io.quorate.testsupport.Scaled;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("integration")
@Tag("scaled")
class EtcdSimulationTest {
  private static final long SECOND = 1_000_000_000;

  static LongStream firstSeeds() {
    return LongStream.iterate(1, first -> first + 10).limit(Scaled.count(2, 6));
  }

  /** Further seeds: {@code ./quorate sim etcd}. */
  @ParameterizedTest
  @MethodSource("firstSeeds")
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
