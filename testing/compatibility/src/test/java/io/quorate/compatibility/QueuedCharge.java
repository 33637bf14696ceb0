package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** The child process of {@link QueuedChargeTest}. It prints the requests of one order. */
final class QueuedCharge {
  private static final TxId ORDER = new TxId("order");

  private final CountDownLatch slotTaken = new CountDownLatch(1);
  private final CountDownLatch slotFreed = new CountDownLatch(1);

  private QueuedCharge() {}

  /**
   * Arguments: the data directory; {@code queue}, {@code send} or {@code cancel}; and whether the
   * step is external. The process ends like a killed one, without closing anything.
   */
  public static void main(String[] arguments) {
    try {
      new QueuedCharge()
          .run(Path.of(arguments[0]), arguments[1], Boolean.parseBoolean(arguments[2]));
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private void run(Path directory, String mode, boolean isExternal) throws Exception {
    var charge =
        Step.on(String.class)
            .compensatable(
                "pay",
                (call, order) -> charge(order),
                (call, order) -> System.out.println("refund"))
            .timeout(Fixture.LONG)
            .atMost(1);
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(Duration.ofDays(1));
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(isExternal ? charge.external(api) : charge)
            .build();
    if (!mode.equals("send")) {
      // A saga in another log takes the step's only slot before the order can.
      var unused =
          SagaCoordinator.open(log(directory.resolve(mode)), Backend.runtime(), saga)
              .runAsync(saga, new TxId("other"), "other");
      slotTaken.await();
    }
    TransactionLog log = log(directory);
    var sagas = SagaCoordinator.open(log, Backend.runtime(), saga);
    var outcome = sagas.runAsync(saga, ORDER, "lamp");
    if (mode.equals("queue")) {
      await().until(() -> log.read(ORDER).size() == 2);
      return;
    }
    if (mode.equals("cancel")) {
      sagas.cancel(ORDER, "wrong price").get();
      slotFreed.countDown();
    }
    System.out.println(outcome.get().getClass().getSimpleName());
  }

  private static TransactionLog log(Path directory) {
    return Backend.FILE.log(new Fixture(true, directory, "", "", 0));
  }

  private void charge(String order) throws InterruptedException {
    if (order.equals("other")) {
      slotTaken.countDown();
      slotFreed.await();
    } else if (!Thread.interrupted()) {
      System.out.println("charge");
      Runtime.getRuntime().halt(0);
    } else {
      throw new InterruptedException();
    }
  }
}
