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

/** Waiting for another owner's lease to run out. */
class AcquireWaitTest {
  private final AtomicInteger asked = new AtomicInteger();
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
              if (method.getName().equals("acquire") && asked.getAndIncrement() < times) {
                throw new EpochHeldException("log", "ann", Duration.ofMillis(2));
              }
              return method.invoke(rig.log, args);
            });
  }

  @Test
  void it_asks_again_when_the_lease_should_have_run_out() throws Exception {
    RuntimeConfig config = Rig.QUICK.withAcquireWait(Duration.ofMinutes(1));
    assertThat(acquire(heldFor(3), config).number()).isEqualTo(1);
    assertThat(asked).hasValue(4);
  }

  @Test
  void without_patience_it_fails_at_once_and_names_the_holder() {
    RuntimeConfig config = Rig.QUICK.withAcquireWait(Duration.ZERO);
    assertThatThrownBy(() -> acquire(heldFor(3), config))
        .isInstanceOf(EpochHeldException.class)
        .hasMessageContaining("ann");
    assertThat(asked).hasValue(1);
  }

  @Test
  void an_interrupt_ends_the_waiting_and_is_kept() {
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
