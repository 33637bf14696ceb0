package io.quorate.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import io.quorate.core.tx.runtime.RuntimeConfig;
import io.quorate.harness.Postgres;
import io.quorate.harness.RoundTripProxy;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Counts a saga's round trips to PostgreSQL on the wire. */
@Timeout(300)
@Tag("integration")
class RoundTripsTest {
  private static final int SAGAS = 100;

  /** Polls and renewals depend on the elapsed time, not on the number of sagas. */
  private static final RuntimeConfig QUIET =
      RuntimeConfig.defaults()
          .withLease(Duration.ofHours(1))
          .withPollInterval(Duration.ofMinutes(1));

  private final Steps<String> steps = Step.on(String.class);
  private final SagaDefinition<String> order =
      SagaDefinition.named("order", 1, String.class)
          .tag("customer", input -> input.equals("{}") ? null : input)
          .then(steps.compensatable("reserve", (c, o) -> {}, (c, o) -> {}))
          .then(steps.compensatable("charge", (c, o) -> {}, (c, o) -> {}))
          .then(steps.compensatable("ship", (c, o) -> {}, (c, o) -> {}))
          .durability(Durability.EVERY_STEP)
          .build();

  /** Without idle time the writer returns its connection, as in a service with little traffic. */
  @ParameterizedTest
  @CsvSource({"false, PT1M", "false, PT0S", "true, PT1M", "true, PT0S"})
  void three_durable_steps_take_four_round_trips(boolean isReplica, Duration idle)
      throws Exception {
    try (RoundTripProxy network = new RoundTripProxy(Postgres.shared().port());
        HikariDataSource pool = pool(network);
        JdbcTransactionLog log =
            JdbcTransactionLog.open(
                JdbcLogConfig.builder(pool)
                    .createTables(true)
                    .ticker(() -> 0)
                    .idleConnectionAfter(idle)
                    .build());
        SagaCoordinator sagas =
            isReplica
                ? SagaCoordinator.share(log, QUIET, order)
                : SagaCoordinator.open(log, QUIET, order)) {
      int before = network.roundTrips();
      for (int i = 0; i < SAGAS; i++) {
        assertThat(sagas.run(order, new TxId("order-" + i), "{}")).isInstanceOf(Outcome.Done.class);
      }

      double each = (network.roundTrips() - before) / (double) SAGAS;
      System.out.printf(Locale.ROOT, "round trips per saga: %.2f%n", each);
      assertThat(each).isLessThanOrEqualTo(4.5);

      before = network.roundTrips();
      for (int i = 0; i < 20; i++) {
        assertThat(sagas.run(order, new TxId("tagged-" + i), "c-7"))
            .isInstanceOf(Outcome.Done.class);
      }
      assertThat((network.roundTrips() - before) / 20.0).isLessThanOrEqualTo(4.5);
    }
  }

  private static HikariDataSource pool(RoundTripProxy network) throws Exception {
    PGSimpleDataSource source = Postgres.shared().newDatabase();
    source.setPortNumbers(new int[] {network.port()});
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(source);
    pool.setMaximumPoolSize(2);
    return pool;
  }
}
