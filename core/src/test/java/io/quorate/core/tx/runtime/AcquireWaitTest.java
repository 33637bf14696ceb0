package io.quorate.core.tx.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Epoch;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.TransactionLog;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how opening a runtime waits for another owner's lease to expire. */
class AcquireWaitTest {
  private final AtomicInteger attempts = new AtomicInteger();
  private Rig rig;

  @BeforeEach
  void open(@TempDir Path directory) {
    rig = new Rig(directory);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** A log that is held for the first {@code times} attempts. */
  private TransactionLog heldFor(int times) {
    return (TransactionLog)
        Proxy.newProxyInstance(
            TransactionLog.class.getClassLoader(),
            new Class<?>[] {TransactionLog.class},
            (proxy, method, args) -> {
              if (method.getName().equals("acquire") && attempts.getAndIncrement() < times) {
                throw new EpochHeldException("log", "ann", Duration.ofMillis(2));
              }
              return method.invoke(rig.log, args);
            });
  }

  @Test
  void acquisition_is_retried_when_the_lease_is_due_to_expire() throws Exception {
    RuntimeConfig config = Rig.QUICK.withAcquireWait(Duration.ofMinutes(1));
    assertThat(acquire(heldFor(3), config).number()).isEqualTo(1);
    assertThat(attempts).hasValue(4);
  }

  @Test
  void a_zero_wait_fails_immediately_and_names_the_holder() {
    RuntimeConfig config = Rig.QUICK.withAcquireWait(Duration.ZERO);
    assertThatThrownBy(() -> acquire(heldFor(3), config))
        .isInstanceOf(EpochHeldException.class)
        .hasMessageContaining("ann");
    assertThat(attempts).hasValue(1);
  }

  @Test
  void an_interrupt_ends_the_wait_and_its_status_is_preserved() {
    RuntimeConfig config = Rig.QUICK.withAcquireWait(Duration.ofMinutes(1));
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> acquire(heldFor(Integer.MAX_VALUE), config))
          .isInstanceOf(EpochHeldException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  private static Epoch acquire(TransactionLog log, RuntimeConfig config) throws EpochHeldException {
    try (var runtime = TransactionRuntime.open(log, List.of(), config)) {
      return runtime.epoch();
    }
  }
}
