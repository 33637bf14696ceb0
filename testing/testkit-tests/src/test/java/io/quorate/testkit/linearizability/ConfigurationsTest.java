package io.quorate.testkit.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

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
