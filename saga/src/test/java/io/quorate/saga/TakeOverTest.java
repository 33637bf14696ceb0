package io.quorate.saga;

import static io.quorate.saga.Shop.ORDER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.EpochHeldException;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.CoordinatorState;
import io.quorate.core.tx.runtime.RuntimeConfig;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests two coordinators that compete for the same log. */
@Timeout(300)
@Tag("repeat")
class TakeOverTest {
  private final JdbcDataSource database = new JdbcDataSource();
  private final SagaDefinition<Shop.Order> saga = new Shop().placeOrder();

  @BeforeEach
  void createDatabase() {
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
  }

  private JdbcTransactionLog log() {
    return JdbcTransactionLog.open(JdbcLogConfig.builder(database).createTables(true).build());
  }

  /** Returns the default owner name of another JVM with the same host name and process ID. */
  private static String ownerInAnotherJvm() throws Exception {
    URL core = RuntimeConfig.class.getProtectionDomain().getCodeSource().getLocation();
    try (var other = new URLClassLoader(new URL[] {core}, ClassLoader.getPlatformClassLoader())) {
      Object defaults =
          other.loadClass(RuntimeConfig.class.getName()).getMethod("defaults").invoke(null);
      return (String) defaults.getClass().getMethod("owner").invoke(defaults);
    }
  }

  @Test
  void a_second_instance_with_a_default_owner_name_does_not_displace_the_first() throws Exception {
    RuntimeConfig defaults = RuntimeConfig.defaults().withLease(Duration.ofMinutes(1));
    RuntimeConfig second = defaults.withOwner(ownerInAnotherJvm()).withAcquireWait(Duration.ZERO);
    assertThat(second.owner().split("#")[0]).isEqualTo(defaults.owner().split("#")[0]);
    try (var log = log();
        var otherLog = log();
        var sagas = SagaCoordinator.open(log, defaults, saga)) {
      assertThatThrownBy(() -> SagaCoordinator.open(otherLog, second, saga))
          .isInstanceOf(EpochHeldException.class)
          .hasMessageContaining(defaults.owner());
      assertThat(sagas.run(saga, new TxId("a"), ORDER)).isInstanceOf(Outcome.Done.class);
      assertThat(sagas.isRunning()).isTrue();
    }
  }

  @Test
  void an_instance_with_the_same_owner_name_takes_over_immediately() throws Exception {
    CountDownLatch stopped = new CountDownLatch(1);
    RuntimeConfig stable =
        RuntimeConfig.defaults()
            .withOwner("orders")
            .withAcquireWait(Duration.ZERO)
            .withPollInterval(Duration.ofMillis(5));
    RuntimeConfig watched =
        stable.withListener(state -> {
          if (state.status() == CoordinatorState.Status.STOPPED) {
            stopped.countDown();
          }
        });
    try (var log = log();
        var otherLog = log();
        var before = SagaCoordinator.open(log, watched, saga);
        var after = SagaCoordinator.open(otherLog, stable, saga)) {
      stopped.await();
      assertThat(before.isRunning()).isFalse();
      assertThat(before.state().why()).contains("another coordinator has taken over");
      assertThat(after.run(saga, new TxId("a"), ORDER)).isInstanceOf(Outcome.Done.class);
    }
  }
}
