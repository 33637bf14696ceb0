package io.quorate.saga;

import static io.quorate.saga.Shop.ORDER;
import static io.quorate.testsupport.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.tx.Outcome;
import io.quorate.core.tx.log.jdbc.JdbcLogConfig;
import io.quorate.core.tx.log.jdbc.JdbcTransactionLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that {@code Pending.waitingFor} lists every call in flight. */
class WaitingForTest extends Running {
  private final Shop shop = new Shop();

  private static List<String> waitingFor(Outcome<?> outcome) {
    return ((Outcome.Pending<?>) outcome).waitingFor();
  }

  @Test
  void compensations_in_flight_are_derived_from_the_log_records() {
    var parallel = SagaDriver.begin(shop.placeOrder(), ORDER).perform("hold").perform("authorize");
    parallel.reply("capture", SagaDriver.NO);
    assertThat(waitingFor(parallel.read().outcome()))
        .containsExactlyInAnyOrder("hold", "authorize");

    var sequential =
        SagaDriver.begin(shop.sequential(), ORDER).perform("hold").perform("authorize");
    sequential.reply("capture", SagaDriver.NO);
    assertThat(waitingFor(sequential.read().outcome())).containsExactly("authorize");
    assertThat(waitingFor(sequential.ok("~authorize").read().outcome())).containsExactly("hold");
  }

  @Test
  void the_active_coordinator_reports_a_call_before_the_previous_result_is_durable()
      throws Exception {
    CountDownLatch packing = new CountDownLatch(1);
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(steps.retriable("pick", (c, order) -> {}))
            .then(
                steps.retriable(
                    "pack",
                    (c, order) -> {
                      packing.countDown();
                      new CountDownLatch(1).await();
                    }))
            .durability(Durability.START_DURABLE)
            .build();
    var config =
        JdbcLogConfig.builder(database).createTables(true).lazyFlushAfter(Duration.ofMinutes(1));
    var sagas =
        opened(SagaCoordinator.open(opened(JdbcTransactionLog.open(config.build())), QUICK, saga));

    sagas.run(saga, ID, "lamp", Duration.ZERO);
    packing.await();

    assertThat(waitingFor(sagas.outcome(ID).orElseThrow())).containsExactly("pack");
  }

  @Test
  void a_standby_reports_the_active_coordinators_call_in_flight() throws Exception {
    var saga = saga(1, steps.pivot("pay", (c, order) -> new CountDownLatch(1).await()));
    open(saga);
    SagaCoordinator standby = opened(SagaCoordinator.join(log(), QUICK, saga));

    // A wait that ends before the first poll has nothing to report.
    List<String> calls =
        await()
            .until(
                () -> waitingFor(standby.run(saga, ID, "lamp", Duration.ofMillis(100))),
                named -> !named.isEmpty());

    assertThat(calls).containsExactly("pay");
  }
}
