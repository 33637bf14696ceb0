package io.quorate.core.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the callbacks that run when a position becomes durable. */
class DurableGateTest {
  private final DurableGate gate = new DurableGate("a directory", 10, new Completions(true));
  private final List<String> notified = new ArrayList<>();

  private void register(long position) {
    gate.whenDurable(position, why -> notified.add(position + (why == null ? "" : " is lost")));
  }

  @Test
  void a_callback_runs_once_as_soon_as_its_position_is_durable() {
    register(10);
    assertThat(notified).containsExactly("10");
    register(20);
    register(30);
    gate.advance(19);
    assertThat(notified).containsExactly("10");
    gate.advance(29);
    gate.advance(29);
    assertThat(notified).containsExactly("10", "20");
    gate.advance(30);
    assertThat(notified).containsExactly("10", "20", "30");
  }

  @Test
  void a_callback_receives_the_failure_if_its_position_never_becomes_durable() {
    register(20);
    gate.fail(new IOException("drill"));
    register(30);
    register(10);
    assertThat(notified).containsExactly("20 is lost", "30 is lost", "10");
  }
}
