package io.quorate.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests the cache of search states (configurations) that the linearizability checker has visited.
 * One configuration dominates another, which can then be skipped, if it reached the same state with
 * a subset of the other's operations of unknown outcome.
 */
final class ConfigurationsTest {
  private final Configurations configurations = new Configurations();

  private boolean add(String state, long used) {
    return configurations.add(
        new Configurations.Key(3, new long[] {0b10111}, state), new long[] {used});
  }

  @Test
  void a_configuration_that_used_a_subset_of_unknown_operations_dominates() {
    assertThat(add("s", 0b011)).isTrue();
    assertThat(add("s", 0b011)).isFalse();
    assertThat(add("s", 0b111)).isFalse();
    assertThat(add("s", 0b101)).isTrue();
    assertThat(configurations.size()).isEqualTo(2);
    assertThat(add("s", 0b001)).isTrue();
    assertThat(configurations.size()).as("the other two are dominated").isEqualTo(1);
    assertThat(add("t", 0b111)).as("another state").isTrue();
  }
}
