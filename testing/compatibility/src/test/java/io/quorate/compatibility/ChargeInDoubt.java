package io.quorate.compatibility;

import static io.quorate.testsupport.Await.await;

import io.quorate.core.retry.Retry;
import io.quorate.core.tx.ExternalApi;
import io.quorate.core.tx.TxId;
import io.quorate.core.tx.log.TransactionLog;
import io.quorate.saga.SagaCoordinator;
import io.quorate.saga.SagaDefinition;
import io.quorate.saga.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/**
 * The child process of {@link ChargeInDoubtTest}. It runs a saga that charges a simulated payment
 * provider, and prints each request to that provider.
 */
final class ChargeInDoubt {
  private final Queue<String> script;
  private volatile boolean hangs;

  private ChargeInDoubt(String script) {
    this.script = new ConcurrentLinkedQueue<>(List.of(script.split(" ")));
  }

  /**
   * Arguments: the data directory, and the provider's behaviour for each successive request ({@code
   * ok}, {@code lost} or {@code hangs}).
   */
  public static void main(String[] arguments) {
    try (var fixture = new Fixture(true, Path.of(arguments[0]), "", "", 0)) {
      new ChargeInDoubt(arguments[1]).run(Backend.FILE.log(fixture));
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private static ExternalApi api() {
    var api = ExternalApi.defaults().withOwnClient(true).withKeyLifetime(Duration.ofDays(1));
    try {
      return api.withSettling(true).withKeyLengthMax(64);
    } catch (NoSuchMethodError notInThisRelease) {
      return api;
    }
  }

  private void run(TransactionLog log) throws Exception {
    var charge =
        Step.on(String.class)
            .compensatable(
                "pay",
                String.class,
                (call, order) -> send(call.key()),
                (call, order, id) -> send(call.key() + ":" + id.orElse("none")));
    var saga =
        SagaDefinition.named("order", 1, String.class)
            .then(charge.retry(Retry.never()).timeout(Fixture.LONG).external(api()))
            .build();
    try (var sagas =
        SagaCoordinator.open(log, Backend.runtime().withCloseWait(Duration.ZERO), saga)) {
      var outcome = sagas.runAsync(saga, new TxId("7"), "lamp");
      await().until(() -> hangs || outcome.isDone());
      if (!hangs) {
        System.out.println(outcome.get().getClass().getSimpleName());
      }
    }
  }

  private String send(String request) throws Exception {
    System.out.println(request);
    String response = script.remove();
    if (response.equals("hangs")) {
      hangs = true;
      new CountDownLatch(1).await();
    }
    if (response.equals("lost")) {
      throw new IOException("lost");
    }
    return "ch_1";
  }
}
