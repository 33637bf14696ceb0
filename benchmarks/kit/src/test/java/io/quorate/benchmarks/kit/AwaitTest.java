package io.quorate.benchmarks.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
final class AwaitTest {

  @Test
  void what_appears_later_is_found() throws Exception {
    AtomicInteger looks = new AtomicInteger();
    Optional<String> leader = Optional.of("n2");
    assertThat(
            Await.until(
                "leader",
                Duration.ofMinutes(1),
                () -> looks.incrementAndGet() < 4 ? Optional.empty() : leader))
        .isEqualTo("n2");
    assertThat(looks).hasValue(4);
  }

  @Test
  void what_never_appears_is_named() {
    assertThatThrownBy(() -> Await.until("leader", Duration.ofMillis(20), Optional::empty))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("leader: none after PT0.02S");
  }

  @Test
  void interrupt_ends_the_wait() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> Await.until("leader", Duration.ofMinutes(1), Optional::empty))
        .isInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }
}
