package io.quorate.core.tx.runtime;

import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A standby keeps trying whatever its callbacks throw. */
final class StandbyErrorTest {
  @Test
  void it_opens_the_coordinator_after_an_error() {
    AtomicInteger attempts = new AtomicInteger();
    Callable<AutoCloseable> opener =
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new NoClassDefFoundError("Driver");
          }
          return () -> {};
        };

    try (var standby = Standby.of(opener, coordinator -> true)) {
      await().until(() -> standby.active().isPresent());
    }

    assertThat(attempts).hasValue(2);
  }
}
