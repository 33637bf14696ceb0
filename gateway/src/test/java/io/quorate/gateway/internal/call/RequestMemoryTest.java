package io.quorate.gateway.internal.call;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The memory budget for large requests. */
class RequestMemoryTest {
  @Test
  void a_rejection_advises_a_retry_only_once() {
    RequestMemory memory = new RequestMemory(1_000_000);
    memory.new Share().add(900_000);
    assertThatThrownBy(() -> memory.new Share().add(900_000))
        .hasMessageEndingWith("limit of 1000000 bytes; retry later");
  }
}
